// Package resuming lets `paradox resume` reach a running node through its admin listener.
//
// The node stops, has its vote log changed as that of any stopped node, and starts again within its process. So the
// engine knows only one way to be resumed.
//
// The listener has no authentication, and a resumed member may contradict itself. A request therefore counts only with
// a token that its sender has written into the node's home.
package resuming

import (
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/bounded"
)

const (
	route = "/resume"
	// tokenFile is in the home while a request is under way.
	tokenFile = "resume.token"
	// maxMessage bounds a request and an answer, which have two sentences.
	maxMessage = 64 << 10
)

// A Silence is what keeps a node from voting.
type Silence struct {
	// Halt is why the node has stopped voting, and Moved is set if that is for good.
	Halt  string `json:"halt"`
	Moved bool   `json:"moved"`
	// Loss is why its vote log is incomplete, and Accepted is set if its operator has accepted that risk.
	Loss     string `json:"loss"`
	Accepted bool   `json:"accepted"`
	// Run differs after each start. It is "" for a stopped node.
	Run string `json:"run,omitempty"`
}

// IsRisky reports whether a resume accepts the risk of an incomplete vote log. One that ends a halt does only that.
func (s Silence) IsRisky() bool { return s.Halt == "" && s.Loss != "" }

// NeedsOperator reports whether a resume would change anything.
func (s Silence) NeedsOperator() bool { return s.Halt != "" || (s.Loss != "" && !s.Accepted) }

type request struct {
	Token string  `json:"token"`
	Seen  Silence `json:"seen"` // Seen is what the operator has agreed to end.
}

// A Server is the node's side.
type Server struct {
	Home    string
	Silence func() Silence
	// Restart asks for the node to be stopped, resumed from this halt or from none, and started. It does not wait.
	Restart func(halt string)
	// CheckRestart returns why the node could not start again now. It may be nil.
	CheckRestart func() error
}

// Before returns a handler that serves the package's routes, and leaves all others to next.
func (s Server) Before(next http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", next)
	mux.HandleFunc("GET "+route, s.serveSilence)
	mux.HandleFunc("POST "+route, s.serveResume)

	return mux
}

func (s Server) serveSilence(w http.ResponseWriter, _ *http.Request) {
	_ = json.NewEncoder(w).Encode(s.Silence()) // The client may have gone.
}

func (s Server) serveResume(w http.ResponseWriter, r *http.Request) {
	var asked request

	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxMessage)).Decode(&asked)
	token, _ := bounded.ReadFile(filepath.Join(s.Home, tokenFile), maxMessage) // Without one, nothing is accepted.

	switch now := s.Silence(); {
	case err != nil, len(token) == 0, subtle.ConstantTimeCompare(token, []byte(asked.Token)) != 1:
		http.Error(w, "only `paradox resume` in this node's own home can ask for that", http.StatusForbidden)
	case now != asked.Seen, now.Moved, !now.NeedsOperator():
		http.Error(w, "its state has changed; run this again", http.StatusConflict)
	default:
		s.restart(w, r, now.Halt)
	}
}

func (s Server) restart(w http.ResponseWriter, r *http.Request, halt string) {
	if s.CheckRestart != nil {
		if err := s.CheckRestart(); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
			return
		}
	}

	s.serveSilence(w, r)
	s.Restart(halt)
}
