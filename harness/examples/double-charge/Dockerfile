# The payment service of compose.yaml. Build it with --build-arg FIXED=yes to turn the fix on.
FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3-psycopg2 && rm -rf /var/lib/apt/lists/*
COPY payments.py /app/
ARG FIXED=no
ENV FIXED=$FIXED
USER nobody
CMD ["sh", "-c", "exec python3 /app/payments.py 8080 $DATABASE fixed=$FIXED"]
