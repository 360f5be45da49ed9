package signed

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	module = "github.com/phantom-paradox/paradox/"
	root   = "../../.."
)

// proofField matches the name and type of a field that holds a signature or a proof.
var proofField = regexp.MustCompile(`^(Sig|Proof) |\w+ [\[\]*]*(\w+\.)?(json|wire|Member)?(Signature|Certificate)$`)

// proofCall matches the functions that hash, or check a signature.
var proofCall = regexp.MustCompile(`^(sha256\.(Sum256|New)|ed25519\.Verify|(intent\.)?VerifySignature)$`)

// A structType is a struct of the product, as its source declares it.
type structType struct {
	// name is the directory of its package, a dot and its own name.
	name string
	// fields has the names of its fields in each codec, and for each whether it is always present.
	fields map[codec]map[string]bool
	// embeds are the types whose fields it has too.
	embeds []string
	// proves is set if it has a signature or a proof, or if one of its methods hashes or checks a signature.
	proves bool
}

// isFormat reports whether the type must be walked or exempt. All CBOR counts, since that is what nodes exchange.
func (s *structType) isFormat() bool { return s.proves || len(s.fields[asCBOR]) > 0 }

// fits reports whether the type is the one that an object encodes.
func (s *structType) fits(c codec, o object) bool {
	for key, required := range s.fields[c] {
		if required && !o.has(key) {
			return false
		}
	}

	unknown := func(p pair) bool { _, known := s.fields[c][p.key]; return !known }
	return len(o) > 0 && !slices.ContainsFunc(o, unknown)
}

// A source has the structs of the product by their names.
type source map[string]*structType

func readSource(t *testing.T) source {
	t.Helper()

	src := source{}
	err := filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", ".venv", "node_modules", "target", "testdata"}, d.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go"):
			return nil
		}

		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err == nil {
			src.add(filepath.ToSlash(must(filepath.Rel(root, filepath.Dir(file)))), parsed)
		}
		return err
	})
	if err != nil {
		t.Fatalf("reading the source: got %v, want no error", err)
	}

	for _, s := range src {
		for _, name := range s.embeds {
			for c, fields := range src.get(name).fields {
				for key, required := range fields {
					s.fields[c][key] = required
				}
			}
		}
	}
	return src
}

func (src source) get(name string) *structType {
	if src[name] == nil {
		src[name] = &structType{name: name, fields: map[codec]map[string]bool{asCBOR: {}, asJSON: {}}}
	}
	return src[name]
}

func (src source) add(dir string, file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.TypeSpec:
			if body, ok := n.Type.(*ast.StructType); ok {
				src.get(dir+"."+n.Name.Name).addFields(dir, body)
			}
		case *ast.FuncDecl:
			if n.Recv != nil && callsProof(n) {
				src.get(dir + "." + strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*")).proves = true
			}
		}
		return true
	})
}

func (s *structType) addFields(dir string, body *ast.StructType) {
	for _, f := range body.Fields.List {
		kind := types.ExprString(f.Type)
		if len(f.Names) == 0 && f.Tag == nil {
			s.embeds = append(s.embeds, dir+"."+kind)
			continue
		}

		// A certificate in a type without an encoding is one that its own type has decoded.
		if len(f.Names) > 0 && (f.Tag != nil || f.Names[0].Name == "Sig") {
			s.proves = s.proves || proofField.MatchString(f.Names[0].Name+" "+kind)
		}
		if f.Tag == nil {
			continue
		}

		for c, fields := range s.fields {
			if tag, ok := reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Lookup(string(c)); ok && tag != "-" {
				key, options, _ := strings.Cut(tag, ",")
				fields[key] = !strings.Contains(options, "omit")
			}
		}
	}
}

func callsProof(fn *ast.FuncDecl) (found bool) {
	ast.Inspect(fn, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && proofCall.MatchString(types.ExprString(call.Fun)) {
			found = true
		}
		return !found
	})
	return found
}

// fitting returns the types of some packages that an object can encode.
func (src source) fitting(packages []string, c codec, o object) (out []*structType) {
	for name, s := range src {
		if slices.Contains(packages, strings.TrimSuffix(name, path.Ext(name))) && s.fits(c, o) {
			out = append(out, s)
		}
	}
	return out
}
