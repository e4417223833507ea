/*
 * Holds each sync of a process while the file $SYNCS_HELD exists, and creates the file $SYNC_WAITS when it does.
 * A sync fails while the file $SYNCS_FAIL exists.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

static int when_released(const char *call, int file) {
    while (access(getenv("SYNCS_HELD"), F_OK) == 0) {
        close(open(getenv("SYNC_WAITS"), O_WRONLY | O_CREAT, 0600));
        usleep(20000);
    }
    if (access(getenv("SYNCS_FAIL"), F_OK) == 0) {
        errno = EIO;
        return -1;
    }
    return ((int (*)(int)) dlsym(RTLD_NEXT, call))(file);
}

int fsync(int file) {
    return when_released("fsync", file);
}

int fdatasync(int file) {
    return when_released("fdatasync", file);
}
