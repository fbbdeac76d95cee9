services:
  marzban:
    image: gozargah/marzban:latest
    network_mode: host
    env_file: .env
    volumes:
      - /var/lib/marzban:/var/lib/marzban
    restart: always
