/* The client API; system.yaml lists its requests. They have no body, and must not be pipelined.
 * Status 503 means that a request had no effect, and 504 that its outcome is unknown. */
#pragma once
#include "base.h"

void http_read_requests(void);
/* Answers the writes that were proposed at this index. */
void http_on_applied(u64 index, u64 term, bool succeeded);
/* Answers confirmed reads, and requests that can no longer complete. */
void http_finish_requests(void);
