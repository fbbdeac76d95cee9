{
  "mixed-port": 7890,
  "mode": "rule",
  "proxies": [
    {
      "name": "🇩🇪 n1",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "tcp",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "alpn": [
        "http/1.1"
      ]
    },
    {
      "name": "NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "ws",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "alpn": [
        "http/1.1"
      ],
      "ws-opts": {
        "path": "/p?ed=1",
        "headers": {
          "Host": "cdn.example.com"
        }
      }
    },
    {
      "name": "VMess",
      "type": "vmess",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "tcp",
      "alterId": 0,
      "cipher": "auto",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "alpn": [
        "http/1.1"
      ]
    },
    {
      "name": "Trojan",
      "type": "trojan",
      "server": "2001:db8::1",
      "port": 8443,
      "password": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "tcp",
      "tls": true,
      "client-fingerprint": "firefox",
      "sni": "vpn.example.com",
      "alpn": [
        "http/1.1"
      ]
    },
    {
      "name": "Plain",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "tcp"
    },
    {
      "name": "gRPC",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "grpc",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "alpn": [
        "h2"
      ],
      "grpc-opts": {
        "grpc-service-name": "s"
      }
    },
    {
      "name": "REALITY",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "tcp",
      "flow": "xtls-rprx-vision",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "reality-opts": {
        "public-key": "jNXHt1yRo0vDuchQlIP6Z0ZvjT3KtzVI-T4E7RoLJS0",
        "short-id": "ab12"
      }
    },
    {
      "name": "XHTTP",
      "type": "vless",
      "server": "203.0.113.1",
      "port": 443,
      "uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
      "udp": true,
      "network": "xhttp",
      "tls": true,
      "client-fingerprint": "chrome",
      "servername": "vpn.example.com",
      "reality-opts": {
        "public-key": "jNXHt1yRo0vDuchQlIP6Z0ZvjT3KtzVI-T4E7RoLJS0",
        "short-id": "ab12"
      },
      "xhttp-opts": {
        "path": "/x",
        "host": ""
      }
    }
  ],
  "proxy-groups": [
    {
      "name": "auto",
      "type": "url-test",
      "proxies": [
        "🇩🇪 n1",
        "NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж",
        "VMess",
        "Trojan",
        "Plain",
        "gRPC",
        "REALITY",
        "XHTTP"
      ],
      "url": "https://www.gstatic.com/generate_204",
      "interval": 180
    }
  ],
  "rules": [
    "MATCH,auto"
  ]
}