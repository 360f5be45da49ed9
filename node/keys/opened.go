package keys

// An Opened is a backup whose passphrase was right. It is for a caller with long work to do before it stores the keys.
type Opened struct {
	files map[string]string // files has the texts of the key files by their names.
}

// Open unseals a backup. It writes nothing.
func Open(backup []byte, ask Passphrase) (*Opened, error) {
	all, err := openBackup(backup, ask, maxWork)
	if err != nil {
		return nil, err
	}

	return &Opened{files: all}, nil
}

// RestoreAfter calls prepare, and then writes the keys to a home that has none, in one step.
func (o *Opened) RestoreAfter(dir string, prepare func() error) (k *Keys, err error) {
	err = exclusively(dir, func() (err error) {
		if err = prepare(); err == nil {
			k, err = replace(dir, o.files)
		}

		return err
	})

	return k, err
}

// WhileAbsent calls do if dir has no keys, and keeps other processes from putting some there meanwhile.
func WhileAbsent(dir string, do func() error) error { return exclusively(dir, do) }
