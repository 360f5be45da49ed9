# Keys that are not in a file.
.PHONY: hsm

hsm: ## the program of docs/keys.md pays and withdraws with a key in SoftHSM (installs it)
	command -v softhsm2-util && command -v pkcs11-tool && /usr/bin/python3 -c 'import base58, PyKCS11' || \
	  .ci/apt softhsm2 opensc python3-pykcs11 python3-base58
	go test -tags hsm -count=1 ./cli -run 'InSoftHSM$$'
