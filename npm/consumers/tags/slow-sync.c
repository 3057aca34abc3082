// Preloaded into a node, this holds every sync of a file until the file in QUORATE_TAGS_HOLD is deleted.

#include <stdlib.h>
#include <unistd.h>

int fdatasync(int descriptor) {
  while (access(getenv("QUORATE_TAGS_HOLD"), F_OK) == 0) usleep(10000);
  return fsync(descriptor);
}
