services:
  queue:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    healthcheck: {test: redis-cli -e ping}
    ports: ["6379"]
    restart: always
  worker:
    image: redis:7
    entrypoint: sh /app/worker.sh
    volumes: ["./worker.sh:/app/worker.sh:ro"]
    depends_on: {queue: {condition: service_healthy}}
    restart: always
