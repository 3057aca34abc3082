# Turns a Cargo.lock into console commands: node 1 tags each package, and node 3 finds those that depend on `csv`.
BEGIN { FS = "\"" }
/^name = / { name = $2 }
/^version = "/ { key = name "@" $2; print "1 tag", key, "cargo:version", $2 }
/^ "/ { split($2, words, " "); uses = uses " " words[1] }
/^]/ { print "1 tag", key, "cargo:uses", uses; uses = "" }
END { print "sync"; print "3 query cargo:uses=csv" }
