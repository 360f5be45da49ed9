package akash

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestADeploymentFileIsReadAsPeopleSaveIt(t *testing.T) {
	text := string(deployFile(t))
	want, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}

	for form, saved := range map[string]string{
		"BOM and CRLF":    "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"from a web page": strings.ReplaceAll(text, "  ", "\u00a0\u00a0"),
	} {
		if got, err := Parse([]byte(saved)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, want the same file", form, got, err)
		}
	}
}

func TestFaultsOfYAMLHaveLineAndColumn(t *testing.T) {
	bomb := "a0: &a0 [x, x]\n"
	for i := range 30 {
		bomb += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}

	for text, want := range map[string]string{
		"# Zo\xeb": "line 1, column 5: this is not UTF-8",
		"```yaml":  "line 1, column 1: this line is a code fence",

		"version: '2.0'\nservices:\n\tnode: {}\n": "line 3, column 1: YAML is indented with spaces",
		"a: 1\nb: c: d\ne: 2\n":                   "line 2, column 5: mapping values are not allowed",
		"a: 1\nb: 2\na: 3\n":                      `line 3, column 1: the key "a" is there twice`,
		"port: 80.5":                              "line 1, column 7: port is not a whole number",
		"services: {a: {expose: [{port: '80'}]}}": "line 1: a number without quotes",
		"count: 010":                              "count is not a whole number",
		"amount: .nan":                            "not a decimal number",

		bomb: "more than 5000 values",
		"a: " + strings.Repeat("[", 100) + strings.Repeat("]", 100): "nested deeper",
		strings.Repeat("#", maxSDL+1):                               "the limit is 64 KiB",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %q", text, err, want)
		}
	}
}

func TestThePathOfASecretIsNotASecret(t *testing.T) {
	for env, secret := range map[string]bool{
		"PARADOX_P2P_TLS_KEY=/data/key.pem":        false,
		"PARADOX_WEBHOOK_SECRET=file:/data/secret": false,
		"PARADOX_P2P_TLS_KEY=BEGIN PRIVATE KEY":    true,
		"PARADOX_AKASH_KEY=/abc":                   true,
	} {
		var p problems
		new(SDL).service(&p, "node", "node", Service{Env: []string{env}})
		if got := fmt.Sprint(p.list); strings.Contains(got, "looks like a secret") != secret {
			t.Errorf("%s: got %s, want a secret: %t", env, got, secret)
		}
	}
}
