package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// savedIn returns the bytes of a text in a code page.
func (n *payingNetwork) savedIn(page encoding.Encoding, text string) string {
	saved, err := page.NewEncoder().String(text)
	n.good(err)

	return saved
}

// misread returns, in UTF-8, what 0.10.0 has made of a text in a code page.
func (n *payingNetwork) misread(page encoding.Encoding, text string) string {
	return string(userfile.FromWindows([]byte(n.savedIn(page, text))))
}

func TestGarbledNamesAreNotPaidAgain(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)

	for _, c := range []struct {
		name string
		test func(*testing.T)
	}{
		{"a sheet that was paid in part", n.testGarbledSheet},
		{"a sheet whose code page lacked characters", n.testReplacedCharacters},
		{"a round that was paid in part", n.testGarbledRound},
		{"an old sheet that is paid after the new one", n.testGarbledSheetComesLate},
		{"two parties that were one", n.testGarbledParties},
		{"a mapping file in the same code page", n.testGarbledMapping},
		{"a home whose files were pasted", n.testPastedHome},
	} {
		t.Run(c.name, func(t *testing.T) {
			n.t = t
			c.test(t)
		})
	}
}

const garbledDoubt = "a file that was not UTF-8 may have given it another name"

func (n *payingNetwork) testGarbledSheet(t *testing.T) {
	for word, page := range map[string]encoding.Encoding{
		"家賃": japanese.ShiftJIS, "发票": simplifiedchinese.GBK, "Счет": charmap.Windows1251,
	} {
		to := payeeOf(word)
		first := fmt.Sprintf("to,amount,mint,reference,memo\n%s,1,TUSD,%s-1,thanks\n", to, word)
		all := first + fmt.Sprintf("%s,1,TUSD,%s-2,thanks\n", to, word)

		n.must("payout", n.write("old.csv", "%s", n.misread(page, first)), "--yes")
		n.says(t, 2, []string{"line 2", "save as CSV UTF-8 or .xlsx"},
			"payout", n.write("legacy.csv", "%s", n.savedIn(page, all)), "--yes")

		sheet := n.write("saved.csv", "%s", all)
		n.says(t, 2, []string{"line 2: " + garbledDoubt, "problems in 1 row"}, "payout", sheet, "--yes")
		n.says(t, 0, []string{"2 paid"}, "payout", sheet, "--yes", "--paid", word+"-1")
		n.wantBalance(to, 2e6)
	}
}

func (n *payingNetwork) testReplacedCharacters(t *testing.T) {
	const rows = "to,amount,mint,reference,memo\n%s,1,TUSD,%s,thanks\n"

	to := payeeOf("replaced")
	n.must("payout", n.write("replaced.csv", rows, to, "??-31"), "--yes")

	sheet := n.write("restored.csv", rows, to, "請求-31")
	n.says(t, 2, []string{garbledDoubt}, "payout", sheet, "--yes")
	n.must("payout", sheet, "--yes", "--paid", "請求-31")
	n.wantBalance(to, 1e6)
}

func (n *payingNetwork) testGarbledRound(t *testing.T) {
	for k, title := range []string{"reference", "Invoice No"} {
		to := payeeOf("garbled " + title)
		other := payeeOf("nameless " + title)
		rows := fmt.Sprintf("debtor,creditor,amount,%s\n%s,%s,4,運賃-1\n%[2]s,%[4]s,4,\n", title, n.treasury, to, other)

		old := n.write(fmt.Sprint("old", k, ".csv"), "%s", n.misread(japanese.ShiftJIS, rows))
		n.must(planOf(old, "--allow-doubtful", "--funds", n.write("funds.csv", "party,amount\n%s,6", n.treasury))...)
		n.must("payout", sheetOf(old, n.treasury), "--yes")

		list := n.write(fmt.Sprint("saved", k, ".csv"), "%s", rows)
		n.says(t, 2, []string{"運賃-1"}, planOf(list)...)
		n.says(t, 2, []string{"運賃-1"}, planOf(list, "--yes")...)
		n.says(t, 0, []string{"gross    2 TUSD", "under garbled names"}, planOf(list, "--yes", "--allow-doubtful")...)

		n.must("payout", sheetOf(list, n.treasury), "--yes")
		n.wantBalance(to, 4e6)
		n.wantBalance(other, 4e6)
	}
}

func (n *payingNetwork) testGarbledSheetComesLate(t *testing.T) {
	for word, page := range map[string]encoding.Encoding{"運賃": japanese.ShiftJIS, "Łódź": charmap.Windows1250} {
		to := payeeOf("late " + word)
		rows := fmt.Sprintf("debtor,creditor,amount,reference\n%s,%s,3,%s-7\n", n.treasury, to, word)

		old := n.write("late-old.csv", "%s", n.misread(page, rows))
		list := n.write("late-saved.csv", "%s", rows)
		n.good(os.RemoveAll(strings.TrimSuffix(old, ".csv")))
		n.good(os.RemoveAll(strings.TrimSuffix(list, ".csv")))

		n.must(planOf(old)...)
		n.says(t, 0, []string{"under garbled names"}, planOf(list)...)
		n.must("payout", sheetOf(list, n.treasury), "--yes")

		for _, home := range []*payingNetwork{n, n.elsewhere()} {
			home.says(t, 2, []string{garbledDoubt}, "payout", sheetOf(old, n.treasury), "--yes")
		}

		n.wantBalance(to, 3e6)
	}
}

func (n *payingNetwork) testGarbledParties(t *testing.T) {
	const rows = "to,amount,mint,reference,memo\nK.K. 西田,1,TUSD,家賃-9,rent\n"

	n.must("contacts", "add", n.misread(japanese.ShiftJIS, "K.K. 松田"), payeeOf("Matsuda").String())

	// Both names were misread alike, so the row went to the contact.
	old := n.misread(japanese.ShiftJIS, rows)
	n.says(t, 2, []string{"a letter was lost"}, "payout", n.write("party.csv", "%s", old), "--yes")

	old = strings.Replace(old, n.misread(japanese.ShiftJIS, "K.K. 西田"), payeeOf("Matsuda").String(), 1)
	n.must("payout", n.write("party.csv", "%s", old), "--yes")

	sheet := n.write("party.csv", rows)
	n.says(t, 2, []string{"is not a valid address"}, "payout", sheet, "--yes")

	n.must("contacts", "add", "K.K. 西田", payeeOf("Nishida").String())
	n.says(t, 2, []string{garbledDoubt, payeeOf("Matsuda").String()}, "payout", sheet, "--yes")
}

func (n *payingNetwork) testGarbledMapping(t *testing.T) {
	to := payeeOf("mapped")
	sheet := n.write("mapped.csv", "to,amount,mint,reference,group\n%s,1,TUSD,M-1,保留\n%[1]s,2,TUSD,M-2,Zoë\n", to)

	mapping := n.write("legacy.txt", "%s", n.savedIn(japanese.ShiftJIS, "--where group!=保留"))
	n.says(t, 2, []string{"save the mapping file as UTF-8"}, "payout", sheet, "--yes", "--mapping", mapping)

	mapping = n.write("western.txt", "%s", n.savedIn(charmap.Windows1252, "```\n--where group=Zoë\n```"))
	n.must("payout", sheet, "--yes", "--mapping", mapping)
	n.wantBalance(to, 2e6)
}

func (n *payingNetwork) testPastedHome(t *testing.T) {
	pasted := func(text []byte) string {
		return "$ cat f\xfcr\n```json\n" + strings.NewReplacer("  ", "\u00a0 ", `"name"`, "“name”").Replace(string(text)) +
			"\n```\n"
	}

	home := n.elsewhere()
	file := pasted(n.file.JSON())
	contacts := pasted(fmt.Appendf(nil, `{  "name": "%s"}`, payeeOf("pasted")))

	for name, text := range map[string]string{
		"config.toml": "# f\xfcr Zo\xeb\n", "network.json": file, "contacts.json": contacts,
	} {
		path := filepath.Join(home.home, name)
		n.good(os.RemoveAll(path))
		n.good(os.WriteFile(path, []byte(text), 0o400))
	}

	home.says(t, 0, []string{payeeOf("pasted").String()}, "contacts")
	home.says(t, 0, []string{"TUSD"}, "pay", "1", "TUSD", "name", "--offline", "--nonce=999999", "--yes")
	home.says(t, 2, []string{"code fence"}, "network", "verify", n.write("pasted.json", "```\n%s", n.file.JSON()))
}
