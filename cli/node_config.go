package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/node/config"
)

type configCmd struct {
	Show  configShowCmd  `cmd:"" default:"withargs" help:"Show every setting with its value and origin."`
	Get   configGetCmd   `cmd:"" help:"Print the value of one setting, for use in a script."`
	Set   configSetCmd   `cmd:"" help:"Write a setting into config.toml."`
	Unset configUnsetCmd `cmd:"" help:"Remove a setting from config.toml, so that its default applies."`
}

type configShowCmd struct {
	settingFlags `embed:""`
}

type settingView struct {
	Key     string        `json:"key"`
	Value   any           `json:"value"`
	Origin  config.Origin `json:"origin"`
	Env     string        `json:"env"`
	Flag    string        `json:"flag,omitempty"`
	Legacy  string        `json:"legacy_env,omitempty"`
	Default string        `json:"default,omitempty"`
	Help    string        `json:"help"`
}

func (configShowCmd) Run(a *app, c *config.Loaded) error {
	var list []settingView
	for _, f := range config.Fields() {
		list = append(list, viewOfSetting(&f, c))
	}

	return a.print(list, func(w io.Writer) {
		fmt.Fprintf(w, "# %s; a flag wins over the environment, that over the file, that over the default.\n", c.File())
		for _, s := range list {
			names := s.Env
			if s.Legacy != "" {
				names += ", " + s.Legacy
			}

			fmt.Fprintf(w, "\n# %s\n# %s\n%s = %s  # %s\n", s.Help, strings.TrimPrefix(s.Flag+", "+names, ", "), s.Key, tomlValue(s.Value), s.Origin)
		}
	})
}

func viewOfSetting(f *config.Field, c *config.Loaded) settingView {
	return settingView{f.Key, f.Value(&c.Config), c.Origin[f.Key], f.Env, f.Flag, f.Legacy, f.Default, f.Help}
}

type configGetCmd struct {
	Home string `help:"The node's home." placeholder:"DIR"`
	Key  string `arg:"" help:"The setting, such as api.listen."`
}

func (configGetCmd) Help() string {
	return `Prints the value without quotes, and a list with one element per line. Secrets are hidden, as in config show.
For example, the API of a home's node is at http://$(paradox config get api.listen).`
}

func (g configGetCmd) Run(a *app, c *config.Loaded) error {
	f, err := config.FieldOf(g.Key)
	if err != nil {
		return err
	}

	view := viewOfSetting(f, c)

	return a.print(view, func(w io.Writer) {
		list, isList := view.Value.([]string)
		if !isList {
			fmt.Fprintln(w, view.Value)
		}

		for _, element := range list {
			fmt.Fprintln(w, element)
		}
	})
}

type configSetCmd struct {
	Home   string   `help:"The node's home." placeholder:"DIR"`
	Key    string   `arg:"" help:"The setting, such as p2p.bootstrap."`
	Values []string `arg:"" help:"The new value; give several to replace a list."`
}

func (configSetCmd) Help() string {
	return "The rest of the file stays as it is. A value that the node would refuse is refused here, and changes nothing."
}

func (c configSetCmd) Run(a *app) error { return a.setting(c.Key, c.Values) }

type configUnsetCmd struct {
	Home string `help:"The node's home." placeholder:"DIR"`
	Key  string `arg:"" help:"The setting, such as p2p.bootstrap."`
}

func (c configUnsetCmd) Run(a *app) error { return a.setting(c.Key, nil) }

// setting changes a setting in config.toml and prints what applies now.
func (a *app) setting(key string, values []string) error {
	c, err := config.Set(config.Sources{Flags: a.set, Environ: a.environ, UserDir: a.userDir}, key, values)
	if err != nil {
		return err
	}

	if akash.HasNode(c.Home) && !strings.HasPrefix(key, "akash.") {
		a.note("The node on Akash gets this with a new file: `paradox akash sdl`, and then `paradox akash deploy`.\n")
	}

	for _, f := range config.Fields() {
		if f.Key != key {
			continue
		}
		view := viewOfSetting(&f, c)
		return a.print(view, func(w io.Writer) {
			fmt.Fprintf(w, "%s = %s  # %s\n", view.Key, tomlValue(view.Value), view.Origin)
			if len(values) > 0 && view.Origin != config.FromFile {
				fmt.Fprintf(w, "%s is written, and %s overrides it.\n", c.File(), view.Origin)
			}
			fmt.Fprintln(w, "A running node reads it at its next start.")
		})
	}
	return nil
}

func tomlValue(v any) string {
	switch x := v.(type) {
	case string:
		return fmt.Sprintf("%q", x)
	case []string:
		quoted := make([]string, len(x))
		for n, s := range x {
			quoted[n] = fmt.Sprintf("%q", s)
		}
		return "[" + strings.Join(quoted, ", ") + "]"
	default:
		return fmt.Sprint(v)
	}
}
