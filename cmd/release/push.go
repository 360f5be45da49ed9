package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/registry"
)

const (
	// pushTimeout is enough for two architectures at 200 kbit/s.
	pushTimeout = time.Hour
	// answerTimeout bounds the wait for a registry's answer to a request that has been sent.
	answerTimeout = 2 * time.Minute
	// progressStep is the number of bytes between two lines of progress.
	progressStep = 4e6
)

type pushCmd struct {
	Image   string `arg:"" help:"REGISTRY/NAME:TAG."`
	Layout  string `default:"dist/image" help:"The layout directory that the command image wrote."`
	Check   bool   `help:"Only check the name, and that the account may push."`
	Private bool   `help:"Do not check that anyone can pull the image."`
}

// Run pushes the image with the account of the environment.
func (c pushCmd) Run() error {
	ctx, cancel := context.WithTimeout(context.Background(), pushTimeout)
	defer cancel()

	return c.push(ctx, os.Stdout, account{user: os.Getenv("REGISTRY_USER"), token: os.Getenv("REGISTRY_TOKEN")})
}

// An account is a user's token at a registry. Without a token, it stands for Docker's credentials.
type account struct{ user, token string }

// Resolve implements authn.Keychain.
func (a account) Resolve(target authn.Resource) (authn.Authenticator, error) {
	switch {
	case a.token == "":
		return authn.DefaultKeychain.Resolve(target)
	case a.user == "":
		return nil, errors.New("REGISTRY_TOKEN needs REGISTRY_USER, the name of its account")
	}

	return &authn.Basic{Username: a.user, Password: a.token}, nil
}

func (c pushCmd) push(ctx context.Context, out io.Writer, as account) error {
	// Without strict validation, a name that lacks a registry would be published on Docker Hub.
	ref, err := registry.Parse(c.Image, name.StrictValidation)
	if err != nil {
		return fmt.Errorf("the image %q: %w", c.Image, err)
	}
	if _, tagged := ref.(name.Tag); !tagged || ref.Identifier() == name.DefaultTag {
		return fmt.Errorf("the image %q: a deployment needs a tag of its own, such as a version", c.Image)
	}

	network := httpclient.NewTransport(httpclient.Options{
		Proxy: http.ProxyFromEnvironment, ResponseHeaderTimeout: answerTimeout,
	})
	defer network.CloseIdleConnections()

	if c.Check {
		return explainPush(ref, remote.CheckPushPermission(ref, as, network))
	}

	index, err := layout.ImageIndexFromPath(c.Layout)
	if err != nil {
		return fmt.Errorf("reading %s, which `make image` writes: %w", c.Layout, err)
	}

	fmt.Fprintf(out, "Pushing %s\n", c.Image)

	err = upload(out, ref, index, remote.WithContext(ctx), remote.WithAuthFromKeychain(as), remote.WithTransport(network))
	if err != nil {
		return explainPush(ref, err)
	}

	return c.checkPull(ctx, out, ref, index)
}

// upload writes an index to a registry, and its progress to out.
func upload(out io.Writer, ref name.Reference, index v1.ImageIndex, options ...remote.Option) error {
	var printing sync.WaitGroup
	defer printing.Wait()

	updates := make(chan v1.Update) // WriteIndex closes it.

	printing.Go(func() {
		var shown int64

		for u := range updates {
			if u.Complete >= shown+progressStep {
				shown = u.Complete
				fmt.Fprintf(out, "  %d of %d MB\n", u.Complete/1e6, u.Total/1e6)
			}
		}
	})

	return remote.WriteIndex(ref, index, append(options, remote.WithProgress(updates))...)
}

// explainPush adds the remedy to a failure. It does not quote a refusal of the account, which may repeat the token.
func explainPush(ref name.Reference, err error) error {
	if err == nil {
		return nil
	}

	answer, answered := errors.AsType[*transport.Error](err)
	if answered && (answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden) {
		return fmt.Errorf("pushing %s: the registry denies access (%d); run `docker login %s`, or export REGISTRY_USER and "+
			"a REGISTRY_TOKEN that can write to the repository%s",
			ref, answer.StatusCode, ref.Context().RegistryStr(), whichToken(ref.Context()))
	}

	return fmt.Errorf("pushing %s: %w", ref, err)
}

// checkPull returns an error unless each architecture of a pushed image can be pulled without an account.
func (c pushCmd) checkPull(ctx context.Context, out io.Writer, ref name.Reference, index v1.ImageIndex) error {
	digest, err := index.Digest()
	if err != nil {
		return err
	}

	// A provider does not pull a tag that it has, so only the digest makes it run this build.
	next := fmt.Sprintf("Next:\n  paradox akash sdl --no-ip --image %s@%s --network URL --hash HASH > node.yaml\n"+
		"  paradox akash deploy node.yaml", c.Image, digest)

	if c.Private {
		fmt.Fprintln(out, "The image is pushed. Add `credentials` for it to the deployment file (docs/akash.md).", next)
		return nil
	}

	list, err := index.IndexManifest()
	if err != nil {
		return err
	}

	for _, entry := range list.Manifests {
		err := registry.Check(ctx, c.Image, entry.Platform.Architecture, registry.Login{})
		if errors.Is(err, registry.ErrUnreachable) {
			return fmt.Errorf("%s is pushed, but was not checked: %w; run this again", c.Image, err)
		}
		if err != nil {
			return fmt.Errorf("%s is pushed, but a provider cannot pull it without an account. Make it public: %s. "+
				"Then run this again. PRIVATE=1 keeps it private", c.Image, howToPublish(ref.Context()))
		}
	}

	fmt.Fprintln(out, "The image is pushed, and can be pulled without an account.", next)

	if registry.OnLoopback(c.Image) {
		fmt.Fprintln(out, "Its registry is on this machine, so only `paradox akash practice` can reach it.")
	}

	return nil
}

func howToPublish(repository name.Repository) string {
	if repository.RegistryStr() == "ghcr.io" {
		return "on GitHub, open Packages in the owner's profile, then the package, Package settings and Change visibility"
	}

	return "change the visibility in the registry's settings for " + repository.RepositoryStr()
}

// whichToken follows GitHub's page "Working with the Container registry".
func whichToken(repository name.Repository) string {
	if repository.RegistryStr() == "ghcr.io" {
		return ". GitHub needs a personal access token (classic) with the scope write:packages, not a fine-grained one"
	}

	return ""
}
