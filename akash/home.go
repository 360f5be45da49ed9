package akash

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
)

// imageHome is the node's home in the image.
const imageHome = "/data/paradox"

// checkHome returns ErrFixed if an update would start a node that may be a member in another directory,
// where --init makes new keys.
func (d *Deployer) checkHome(ctx context.Context, s *State, lot *DeploymentInfo, running, next Service) error {
	words := slices.Concat(next.Command, next.Args)
	waits := slices.Contains(words, "--await-keys") && !slices.Contains(words, "--init")
	was, now := running.homeOnVolume(), next.homeOnVolume()
	if !d.KeepHome || was == now || waits || !d.Console.role(ctx, d.Console.Health(ctx, s, lot)).MayBeMember() {
		return nil
	}

	return fmt.Errorf("%w: the file moves the node's home from %q to %q, where --init would make new keys; the file "+
		"was not sent: undo the change of the home or the mount, or replace --init with --await-keys",
		ErrFixed, was, now)
}

// homeFlag returns the words of a service's arguments that select the node's home, if any.
func (svc Service) homeFlag() (flag []string) {
	words := slices.Concat(svc.Command, svc.Args)
	for i, word := range words {
		if word == "--home" && i+1 < len(words) {
			flag = []string{word, words[i+1]}
		} else if strings.HasPrefix(word, "--home=") {
			flag = []string{word}
		}
	}

	return flag
}

// homeOnVolume returns where a service's node has its home: a volume's name and the directory within it,
// or the path in the container if no volume is known to be there.
func (svc Service) homeOnVolume() string {
	home := imageHome
	if flag := svc.homeFlag(); flag != nil {
		home = strings.TrimPrefix(flag[len(flag)-1], "--home=")
	} else if value := variables(svc.Env)["PARADOX_HOME"]; value != "" {
		home = value
	}

	place, deepest := path.Clean(home), ""
	for name, m := range svc.Params.Storage {
		mount := path.Clean(m.Mount) + "/"
		if below, ok := strings.CutPrefix(path.Clean(home)+"/", mount); ok && len(mount) > len(deepest) {
			place, deepest = name+":"+path.Join("/", below), mount
		}
	}

	return place
}
