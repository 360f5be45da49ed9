//go:build workbooks

package workbook

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

var (
	python = flag.String("python", "python3", "a Python that has openpyxl and XlsxWriter")
	lists  = flag.String("lists", "20", "how many lists are drawn")
)

const drawnFlags = "--where Status!=Paid\n--skip-hidden\n--round-as-shown"

// alwaysRecalculate is the setting without which LibreOffice would trust the zeros of XlsxWriter.
const alwaysRecalculate = `<oor:items xmlns:oor="http://openoffice.org/2001/registry">
<item oor:path="/org.openoffice.Office.Calc/Formula/Load">
<prop oor:name="OOXMLRecalcMode" oor:op="fuse"><value>0</value></prop></item></oor:items>`

func run(tb testing.TB, program string, args ...string) {
	tb.Helper()

	cmd := exec.CommandContext(tb.Context(), program, args...)
	cmd.Env = append(os.Environ(), "LC_ALL=C.UTF-8")

	if out, err := cmd.CombinedOutput(); err != nil {
		tb.Fatalf("%s: %v\n%s", program, err, out)
	}
}

func load(tb testing.TB, dir, name string) []byte {
	tb.Helper()

	content, err := os.ReadFile(filepath.Join(dir, name))
	must(tb, err)

	return content
}

// convert has LibreOffice recalculate workbooks and save them in a format, and returns their directory.
func convert(t *testing.T, format string, paths []string) string {
	t.Helper()

	dir := t.TempDir()
	must(t, os.Mkdir(dir+"/user", 0o700),
		os.WriteFile(dir+"/user/registrymodifications.xcu", []byte(alwaysRecalculate), 0o600))

	args := []string{"-env:UserInstallation=file://" + dir, "--headless", "--convert-to", format, "--outdir", dir}
	run(t, "soffice", append(args, paths...)...)

	return dir
}

// owed returns the debts that a person reads in the CSV of a drawn list, and whether that is beyond doubt.
func owed(t *testing.T, shown []byte) (_ string, isClear bool) {
	t.Helper()

	rows, err := csv.NewReader(bytes.NewReader(shown)).ReadAll()
	must(t, err)

	var (
		debts          []string
		vendor, status string
	)

	for _, row := range rows[1:] {
		vendor = cmp.Or(row[0], vendor)
		status = cmp.Or(row[2], status)

		if status == "Paid" || row[4] == "next" {
			continue
		}

		amount, err := strconv.ParseFloat(strings.ReplaceAll(strings.Trim(row[1], "$ USD"), ",", ""), 64)

		switch {
		case status != "Open" || row[3] != "0" || (err != nil && row[1] != ""):
			return "", false
		case row[1] != "":
			debts = append(debts, fmt.Sprint(vendor, " ", amount))
		}
	}

	return strings.Join(debts, ", "), true
}

func TestWeReadWhatLibreOfficeShowsOrNameTheCell(t *testing.T) {
	seed := strconv.FormatUint(testseed.One(t, 1), 10)
	drawn := t.TempDir()
	run(t, *python, "testdata/draw.py", drawn, seed, *lists)

	paths, err := filepath.Glob(drawn + "/*.xlsx")
	must(t, err)

	shown := convert(t, "csv:Text - txt - csv (StarCalc):44,34,76,1,,1033,false,true,true", paths)
	writers := map[string]string{"as drawn": drawn, "saved by LibreOffice": convert(t, "xlsx", paths)}
	namesCell := regexp.MustCompile(`(cell|in) [A-D]\d`) // The other columns decide nothing.

	for writer, dir := range writers {
		same := 0

		for _, path := range paths {
			name := filepath.Base(path)
			text := load(t, shown, strings.TrimSuffix(name, "xlsx")+"csv")
			want, isClear := owed(t, text)

			switch got := readBills(t, load(t, dir, name), drawnFlags); {
			case got.stop == "" && isClear && got.debts == want:
				same++
			case namesCell.MatchString(got.stop), !isClear && got.stop != "":
			default:
				t.Errorf("seed %s, %s %s: got %+v, want %q (clear: %t) for\n%s", seed, name, writer, got, want, isClear, text)
			}
		}

		t.Logf("seed %s, %s: %d of %d are read as LibreOffice shows them", seed, writer, same, len(paths))

		if same <= len(paths)/4 {
			t.Errorf("%s: got %d of %d read, want more than a quarter", writer, same, len(paths))
		}
	}
}

// BenchmarkFiftyThousandRows also reports all the memory that the Go runtime has taken from the system.
func BenchmarkFiftyThousandRows(b *testing.B) {
	dir := b.TempDir()
	run(b, *python, "testdata/draw.py", dir, "1", "1", "50000")

	for b.Loop() {
		if got := readBills(b, load(b, dir, "0-xlsxwriter.xlsx"), drawnFlags); got.stop != "" {
			b.Fatal(got.stop)
		}
	}

	var memory runtime.MemStats

	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.Sys)/1e6, "peak-MB")
}
