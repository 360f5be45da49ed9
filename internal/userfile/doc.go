// Package userfile reads files as people save and type them. A file gives the same result as
// a clean one, or an [*Error] that names the cause and the line. No code page is guessed.
//
// It takes bytes and readers, and opens no file, because the pure packages import it: package
// bounded does that. [Limit] bounds a reader, and [Text] decodes bytes.
// [Unmarshal] and [Decoder] read JSON, and [Table] reads CSV and its amounts; these three decode
// the text themselves. [Quote] shows a value in an error unless it may be a secret.
//
// [StoredText], [StoredJSON] and [FirstLine] read more forms, and are only for keys and for what a home keeps.
//
// Bytes that are signed or hashed never pass through this package: their parsers stay strict.
package userfile
