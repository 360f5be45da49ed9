package cli

import (
	"strings"

	"github.com/alecthomas/kong"
)

// nameDefaults adds to the help the defaults that kong does not show: those of positional arguments, and of flags with
// a placeholder. A help that speaks of the default stays as it is.
func nameDefaults(k *kong.Kong) error {
	return kong.Visit(k.Model, func(node kong.Visitable, next kong.Next) error {
		v, ok := node.(*kong.Value)
		if ok && v.Default != "" && (v.Flag == nil || v.Flag.PlaceHolder != "") && !strings.Contains(v.Help, "default") {
			v.Help += " Default: " + v.Default + "."
		}
		return next(nil)
	})
}
