## `locate NAME`: prints the path of a program, preferring the login's PATH. The file may belong to anyone: root must check it with
## `root_only` or run it under another account.
locate() (PATH=${LOGIN_PATH:+$LOGIN_PATH:}$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; command -v "$1")
