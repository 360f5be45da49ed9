//go:build compat

package compat

import (
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// importable lists the packages whose names the user docs show (docs/architecture.md).
const importable = `./clients/go ./clients/go/draft ./clients/go/peers ./intent ./network ./ledger ./netting
	./chain/wallet ./node ./node/config ./node/setup`

// goNames returns "PACKAGE NAME SIGNATURE" for each exported name, field and method of the importable packages.
func goNames(t *testing.T, tr tree) (facts []string) {
	config := &packages.Config{Context: t.Context(), Dir: tr.path(), Mode: packages.NeedName | packages.NeedTypes}
	list, err := packages.Load(config, strings.Fields(importable)...)
	must(t, err)

	for _, p := range list {
		if len(p.Errors) > 0 {
			t.Fatalf("loading %s: %v", p.PkgPath, p.Errors)
		}

		add := func(name, signature string) {
			facts = append(facts, strings.TrimPrefix(p.PkgPath, modulePath+"/")+" "+name+" "+signature)
		}

		for _, name := range p.Types.Scope().Names() {
			object := p.Types.Scope().Lookup(name)
			if !object.Exported() {
				continue
			}

			if _, isType := object.(*types.TypeName); !isType {
				add(name, signatureOf(object.Type()))
				continue
			}

			add(name, "type")

			for _, m := range membersOf(object.Type()) {
				if m.Exported() {
					add(name+"."+m.Name(), signatureOf(m.Type()))
				}
			}
		}
	}

	return facts
}

// membersOf returns the methods and fields of a type, with those of the structs that it embeds.
func membersOf(typ types.Type) (list []types.Object) {
	for _, method := range typeutil.IntuitiveMethodSet(typ, nil) {
		list = append(list, method.Obj())
	}

	if fields, ok := typ.Underlying().(*types.Struct); ok {
		for field := range fields.Fields() {
			list = append(list, field)

			if field.Embedded() {
				list = append(list, membersOf(field.Type())...)
			}
		}
	}

	return list
}

// signatureOf returns the text of a type. It leaves out the names of a function's parameters, which no caller needs.
func signatureOf(typ types.Type) string {
	if call, ok := typ.(*types.Signature); ok && call.TypeParams() == nil {
		typ = types.NewSignatureType(nil, nil, nil, unnamed(call.Params()), unnamed(call.Results()), call.Variadic())
	}

	return types.TypeString(typ, (*types.Package).Name)
}

func unnamed(tuple *types.Tuple) *types.Tuple {
	var list []*types.Var
	for v := range tuple.Variables() {
		list = append(list, types.NewParam(v.Pos(), v.Pkg(), "", v.Type()))
	}

	return types.NewTuple(list...)
}
