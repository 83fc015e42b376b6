// Clocks and sleeps: not what they show, which differs, but how they go together.
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/times.h>
#include <time.h>
#include <unistd.h>

static int64_t look(int clock) {
  struct timespec now;
  if (clock_gettime(clock, &now)) return -errno;
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

static int rings;
static void ring(int signal) { rings++; }

int main(void) {
  int clocks[] = {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME, CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID};
  for (int i = 0; i < 6; i++) {
    int64_t first = look(clocks[i]), second = look(clocks[i]);
    printf("clock %d does not go back: %d\n", clocks[i], first >= 0 && second >= first);
  }
  printf("no clock: %d\n", (int) look(77));
  clockid_t of_thread, of_process;
  printf("clocks of a thread and of a process: %d", pthread_getcpuclockid(pthread_self(), &of_thread));
  printf(" %d", clock_getcpuclockid(getpid(), &of_process));
  printf(", they show %d %d, as fine as %d\n", look(of_thread) >= 0, look(of_process) >= 0, clock_getres(of_thread, 0));

  int64_t wall = look(CLOCK_REALTIME), monotonic = look(CLOCK_MONOTONIC);
  struct timespec wanted = {0, 50000000}, rest = {7, 7};
  printf("nanosleep: %d\n", nanosleep(&wanted, &rest));
  printf("rest is left alone: %d\n", rest.tv_sec == 7 && rest.tv_nsec == 7);
  printf("both clocks have gone on: %d %d\n", look(CLOCK_REALTIME) - wall >= 50000000, look(CLOCK_MONOTONIC) - monotonic >= 50000000);

  clock_gettime(CLOCK_MONOTONIC, &wanted);
  wanted.tv_sec++;
  monotonic = look(CLOCK_MONOTONIC);
  printf("sleep until: %d\n", clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &wanted, 0));
  printf("a second later: %d\n", (int) ((look(CLOCK_MONOTONIC) - monotonic + 100000000) / 1000000000));
  printf("sleep until the past: %d\n", clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &wanted, 0));
  wanted = (struct timespec) {0, 1000000000};
  printf("sleep for a wrong time: %d\n", nanosleep(&wanted, 0) ? errno : 0);
  wanted = (struct timespec) {-1, 0};
  printf("sleep for less than none: %d\n", nanosleep(&wanted, 0) ? errno : 0);

  struct timeval day;
  gettimeofday(&day, 0);
  int64_t difference = look(CLOCK_REALTIME) - (day.tv_sec * 1000000000 + day.tv_usec * 1000);
  printf("gettimeofday shows the same: %d\n", difference >= 0 && difference < 1000000000);
  // time() shows the second of the latest tick, so the clock may already be in the next one.
  time_t second = time(0);
  difference = look(CLOCK_REALTIME) - second * 1000000000;
  printf("time too: %d\n", difference >= 0 && difference < 2000000000);

  signal(SIGALRM, ring);
  struct itimerval alarm = {{0, 0}, {0, 30000}}, left;
  setitimer(ITIMER_REAL, &alarm, 0);
  getitimer(ITIMER_REAL, &left);
  printf("the alarm is set: %d\n", left.it_value.tv_usec > 0 && left.it_value.tv_usec <= 30000);
  wanted = (struct timespec) {2, 0};
  int slept = nanosleep(&wanted, &rest);
  printf("an alarm ends a sleep: %d %d, rest %ld.%ld\n", slept, errno == EINTR, rest.tv_sec, rest.tv_nsec / 100000000);
  printf("rings: %d\n", rings);
  alarm = (struct itimerval) {{0, 10000}, {0, 10000}};
  setitimer(ITIMER_REAL, &alarm, 0);
  while (rings < 4) pause();
  alarm = (struct itimerval) {0};
  setitimer(ITIMER_REAL, &alarm, &left);
  printf("rings again and again: %d, every %ld us\n", rings, left.it_interval.tv_usec);

  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM};
  timer_t timer;
  struct itimerspec when = {{0, 0}, {0, 20000000}};
  printf("timer_create: %d\n", timer_create(CLOCK_MONOTONIC, &event, &timer));
  printf("timer_settime: %d\n", timer_settime(timer, 0, &when, 0));
  pause();
  printf("rings: %d\n", rings);
  timer_gettime(timer, &when);
  printf("the timer is over: %d\n", !when.it_value.tv_sec && !when.it_value.tv_nsec);
  printf("timer_delete: %d\n", timer_delete(timer));
  struct tms used;
  printf("times: %d\n", times(&used) != -1 && used.tms_utime >= 0);
}
