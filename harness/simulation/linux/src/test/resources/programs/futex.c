// Locks, conditions, barriers and semaphores of threads, and the calls below them.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
static pthread_barrier_t barrier;
static int turn, sum, turns[4];
static uint32_t word;

static long futex(uint32_t *at, int op, uint32_t value, void *time, uint32_t *second, uint32_t third) {
  long result = syscall(SYS_futex, at, op, value, time, second, third);
  return result < 0 ? -errno : result;
}

static void *count(void *me) {
  for (int i = 0; i < 1000; i++) {
    pthread_mutex_lock(&mutex);
    sum++;
    pthread_mutex_unlock(&mutex);
  }
  pthread_barrier_wait(&barrier);
  pthread_mutex_lock(&mutex);
  while (turn != (int) (intptr_t) me) pthread_cond_wait(&condition, &mutex);
  turns[turn++] = (int) (intptr_t) me;
  pthread_cond_broadcast(&condition);
  pthread_mutex_unlock(&mutex);
  return me;
}

static void *wait_bits(void *mask) {
  long result = futex(&word, FUTEX_WAIT_BITSET_PRIVATE, 0, 0, 0, (uint32_t) (intptr_t) mask);
  pthread_mutex_lock(&mutex);
  turn++;
  pthread_mutex_unlock(&mutex);
  return (void *) result;
}

static int64_t milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int main(void) {
  setvbuf(stdout, 0, _IONBF, 0);
  pthread_t threads[4];
  pthread_barrier_init(&barrier, 0, 4);
  for (intptr_t i = 0; i < 4; i++) pthread_create(&threads[i], 0, count, (void *) i);
  for (int i = 0; i < 4; i++) {
    void *result;
    pthread_join(threads[i], &result);
    printf("joined %d\n", (int) (intptr_t) result);
  }
  printf("sum %d, turns of %d %d %d %d\n", sum, turns[0], turns[1], turns[2], turns[3]);

  struct timespec limit = {0, 20000000}, none = {0, 0}, wrong = {0, 2000000000};
  int64_t began = milliseconds();
  printf("wait for another value: %ld\n", futex(&word, FUTEX_WAIT_PRIVATE, 1, 0, 0, 0));
  printf("wait until late: %ld\n", futex(&word, FUTEX_WAIT_PRIVATE, 0, &limit, 0, 0));
  printf("took long enough: %d\n", milliseconds() - began >= 20);
  printf("wait for no time: %ld\n", futex(&word, FUTEX_WAIT_PRIVATE, 0, &none, 0, 0));
  printf("wait for a wrong time: %ld\n", futex(&word, FUTEX_WAIT_PRIVATE, 0, &wrong, 0, 0));
  printf("wait for no bits: %ld\n", futex(&word, FUTEX_WAIT_BITSET_PRIVATE, 0, 0, 0, 0));
  printf("wait until the past: %ld\n", futex(&word, FUTEX_WAIT_BITSET_PRIVATE, 0, &limit, 0, -1));
  printf("wait at no word: %ld\n", futex((uint32_t *) ((char *) &word + 1), FUTEX_WAIT_PRIVATE, 0, 0, 0, 0));
  printf("wait at no memory: %ld\n", futex((uint32_t *) 4096, FUTEX_WAIT_PRIVATE, 0, 0, 0, 0));
  printf("wake none: %ld\n", futex(&word, FUTEX_WAKE_PRIVATE, 1, 0, 0, 0));

  clock_gettime(CLOCK_REALTIME, &limit);
  limit.tv_nsec += 30000000;
  if (limit.tv_nsec >= 1000000000) limit.tv_sec++, limit.tv_nsec -= 1000000000;
  pthread_mutex_lock(&mutex);
  printf("condition until late: %d\n", pthread_cond_timedwait(&condition, &mutex, &limit));
  pthread_mutex_unlock(&mutex);

  turn = 0;
  for (int i = 0; i < 3; i++) pthread_create(&threads[i], 0, wait_bits, (void *) (intptr_t) (1 << i));
  usleep(50000);
  printf("wake other bits: %ld\n", futex(&word, FUTEX_WAKE_BITSET_PRIVATE, 10, 0, 0, 8));
  printf("wake the second: %ld\n", futex(&word, FUTEX_WAKE_BITSET_PRIVATE, 10, 0, 0, 2));
  static uint32_t elsewhere;
  printf("requeue with another value: %ld\n", futex(&word, FUTEX_CMP_REQUEUE_PRIVATE, 0, (void *) 10, &elsewhere, 1));
  printf("requeue: %ld\n", futex(&word, FUTEX_CMP_REQUEUE_PRIVATE, 1, (void *) 10, &elsewhere, 0));
  printf("wake where they were: %ld\n", futex(&word, FUTEX_WAKE_PRIVATE, 10, 0, 0, 0));
  int wakes[] = {FUTEX_WAKE, FUTEX_WAKE_BITSET, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE, FUTEX_WAKE_OP};
  for (int i = 0; i < 5; i++) {
    printf("operation %d with a clock: %ld\n", wakes[i], futex(&word, wakes[i] | FUTEX_CLOCK_REALTIME, 1, 0, &elsewhere, 1));
    printf("with a misaligned uaddr2: %ld\n", futex(&word, wakes[i], 1, 0, (uint32_t *) ((char *) &elsewhere + 1), 1));
  }
  elsewhere = 5; // add 3 there, and wake there if it was greater than 4
  printf("change and wake: %ld\n", futex(&word, FUTEX_WAKE_OP_PRIVATE, 1, (void *) 10, &elsewhere, FUTEX_OP(FUTEX_OP_ADD, 3, FUTEX_OP_CMP_GT, 4)));
  printf("changed: %u\n", elsewhere);
  for (int i = 0; i < 3; i++) pthread_join(threads[i], 0);
  printf("woken: %d\n", turn);

  sem_t *shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  sem_init(shared, 1, 0);
  sem_init(shared + 1, 1, 0);
  if (!fork()) {
    sem_wait(shared);
    printf("the child was woken\n");
    sem_post(shared + 1);
    _exit(0);
  }
  sem_post(shared);
  sem_wait(shared + 1);
  printf("and has woken its parent\n");
  wait(0);
}
