package main

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

type licencesCmd struct{}

func (licencesCmd) Run() error {
	page, err := licencesPage()
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join("docs", "licences.md"), page, 0o644)
}

// licencesPage returns the text of docs/licences.md.
func licencesPage() ([]byte, error) {
	linked, err := linkedAnywhere()
	if err != nil {
		return nil, err
	}

	var b bytes.Buffer
	b.WriteString(`# Licences

Generated (` + "`go run ./cmd/release licences`" + `); a test says when it is old.
Paradox is under [Apache-2.0](../LICENSE). Its binary is
linked from these Go modules, on one platform or another; the licences are those whose text a module's root holds (where it is
more than one, the module's own files say which holds for what). The texts go along with every image and archive, as
THIRD-PARTY-LICENCES.txt, and the bill of materials (paradox.cdx.json) repeats the list for programs.

`)

	byLicence := map[string][]string{}
	for _, m := range linked {
		licences := strings.Join(m.licences, ", ")
		byLicence[licences] = append(byLicence[licences], m.path+"@"+m.version)
	}
	for _, licences := range slices.Sorted(maps.Keys(byLicence)) {
		fmt.Fprintf(&b, "## %s\n\n    %s\n\n", licences, strings.Join(byLicence[licences], "\n    "))
	}

	b.WriteString(`## Notes

github.com/gagliardetto/treeout comes without a licence file; github.com/gagliardetto/solana-go, of the same author and under
Apache-2.0, needs it. Ask its author before you distribute binaries.

Besides them:

| what | where | licences |
|---|---|---|
| Go's standard library and runtime | the binary | BSD-3-Clause |
| Rust's core library | the vault program, program/vault.so, which the binary carries | MIT, Apache-2.0 |
| @noble/curves, @noble/hashes, @scure/base and uqr, from npm | ` +
		`the wallet page's script, node/api/web/paradox.js, which has their texts at its end | MIT |
| Mozilla's root certificates, through golang.org/x/crypto/x509roots | the image | MPL-2.0 |

The tools and packages that only builds and tests use are not distributed. The JavaScript and Python clients list
their own dependencies in their package files.
`)

	return b.Bytes(), nil
}
