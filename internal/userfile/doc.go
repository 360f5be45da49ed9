// Package userfile reads files as people save, type and copy them. A file gives the same result as
// a clean one, or an [*Error] that names the cause and the line.
//
// It takes bytes and readers, and opens no file, because the pure packages import it: package
// bounded does that. [Limit] bounds a reader, and [Text] decodes bytes.
// [Unmarshal] and [Scanner] read JSON, and [Table] reads CSV and its amounts; these three decode
// the text themselves. [Quote] shows a value in an error unless it may be a secret.
//
// Bytes that are signed or hashed never pass through this package: their parsers stay strict.
package userfile
