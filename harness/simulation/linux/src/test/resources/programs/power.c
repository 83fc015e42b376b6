// Changes files in ways that are partly durable. PowerLossIT then cuts the power and looks at them.
#include "show.h"
#include <sys/mman.h>

enum { PAGE = 4096, RW = PROT_READ | PROT_WRITE };

static void must(long result) { if (result < 0) { perror("failed"); exit(1); } }

// Creates a durable file that has `text` at the start of each of its pages.
static int prepare(const char *name, const char *text, int pages) {
    int file = open(name, O_CREAT | O_RDWR, 0600);
    must(ftruncate(file, (long) pages * PAGE));
    for (int i = 0; i < pages && *text; i++) must(pwrite(file, text, strlen(text), i * PAGE));
    must(fsync(file));
    return file;
}

static char *map(int file, long length, int protection, long offset) {
    char *memory = mmap(0, length, protection, MAP_SHARED, file, offset);
    must((long) memory);
    return memory;
}

static void store(char *memory, int pages) { for (int i = 0; i < pages; i++) memcpy(memory + i * PAGE, "new", 3); }

int main(void) {
    char *memory = map(prepare("msync", "old", 4), 3 * PAGE, RW, PAGE);
    store(memory, 3);
    must(msync(memory + PAGE, 1, MS_SYNC));

    memory = map(prepare("async", "old", 1), PAGE, RW, 0);
    store(memory, 1);
    must(msync(memory, PAGE, MS_ASYNC));

    memory = map(prepare("mprotect", "old", 2), 2 * PAGE, PROT_READ, 0);
    must(mprotect(memory, 2 * PAGE, RW));
    store(memory, 2);
    must(msync(memory, PAGE, MS_SYNC));

    memory = mremap(map(prepare("mremap", "old", 2), PAGE, RW, 0), PAGE, 2 * PAGE, MREMAP_MAYMOVE);
    store(memory, 2);

    int sparse = prepare("sparse", "", 3 << 18);
    memory = map(sparse, 3L << 30, RW, 0);
    for (int i = 0; i < 100; i++) store(memory + (5L << 29) + i * PAGE, 1), must(fsync(sparse));
    store(memory, 1);

    must(pwrite(prepare("dsync", "old", 2), "new", 3, 0));
    must(pwrite(open("dsync", O_WRONLY | O_DSYNC), "new", 3, PAGE));

    must(pwritev2(prepare("append", "old", 1), &(struct iovec) {"new", 3}, 1, 0, RWF_APPEND));

    must(fallocate(prepare("zeroed", "old", 2), FALLOC_FL_ZERO_RANGE, PAGE, 2 * PAGE));

    prepare("left", "left", 1), prepare("right", "right", 1), prepare("first", "old", 1);
    must(renameat2(AT_FDCWD, "left", AT_FDCWD, "right", RENAME_EXCHANGE));
    must(rename("first", "second"));
    must(renameat2(AT_FDCWD, "second", AT_FDCWD, "third", RENAME_NOREPLACE));
    return 0;
}
