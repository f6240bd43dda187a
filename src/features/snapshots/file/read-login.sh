## Reads a certificate and its key from standard input, each up to an empty line.
read_pem() { while IFS= read -r line && [ -n "$line" ]; do printf '%s\n' "$line"; done; }
certificate=$(read_pem)
key=$(read_pem)
