# is_busy: etcd-wizard is at work on this host, and may be changing the same files.
is_busy() { [ -n "$(find /run/etcd-wizard.lock -mmin -10 2>/dev/null)" ]; }
