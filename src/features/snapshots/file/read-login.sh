## Reads the login for a temporary member from standard input: a certificate and its key in PEM, each up to an empty line.
read_pem() { while IFS= read -r line && [ -n "$line" ]; do printf '%s\n' "$line"; done; }
certificate=$(read_pem)
key=$(read_pem)
