## `to_number TEXT`: prints TEXT if it is a decimal number, else 0, because shell arithmetic evaluates whatever it is
## given. A leading zero (octal) and more than 12 digits also give 0.
to_number() { case $1 in '' | *[!0-9]* | 0* | ?????????????*) echo 0 ;; *) printf '%s\n' "$1" ;; esac; }
