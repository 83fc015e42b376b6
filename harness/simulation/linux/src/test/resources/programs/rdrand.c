// RDRAND and RDSEED in the executable, in a library and in generated code. The file is its own
// library, in which main is not used.
#include "show.h"
#include <dlfcn.h>

void draw(const char *where) {
    unsigned long wide, narrow = -1, tiny = -1; unsigned char ok[3];
    register unsigned long high asm("r9");
    asm volatile("rdrand %0; setc %1" : "=a"(wide), "=d"(ok[0]));
    asm volatile("rdseed %k0; setc %1" : "+b"(narrow), "=d"(ok[1]));
    asm volatile("rdrand %w0; setc %1" : "+S"(tiny), "=d"(ok[2]));
    asm volatile("rdseed %0" : "=r"(high));
    unsigned long last = high, lookalike;
    asm volatile("movabs $0x1122f0c70f483344, %0" : "=a"(lookalike));
    printf("%s: %lx %lx %lx %lx\n", where, wide, narrow, tiny, last);
    printf("%s: carry %d%d%d, upper bits %lx %lx, constant %lx\n", where, ok[0], ok[1], ok[2], narrow >> 32, tiny >> 16, lookalike);
}

int main(int count, char **words) {
    static const char code[] = {0x48, 0x0f, 0xc7, 0xf0, 0xc3}; // rdrand rax; ret
    int staysWritable = count == 1;
    void *page = mmap(0, 4096, PROT_READ | PROT_WRITE | (staysWritable ? PROT_EXEC : 0), MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    memcpy(page, code, sizeof code);
    if (staysWritable) return 0;
    mprotect(page, 4096, PROT_READ | PROT_EXEC);
    printf("generated: %lx\n", ((unsigned long (*)(void)) page)());
    draw("executable");
    ((void (*)(const char *)) dlsym(dlopen(words[1], RTLD_NOW), "draw"))("library");
    return 0;
}
