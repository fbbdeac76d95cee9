{
  "mixed-port": 7890,
  "mode": "rule",
  "dns": {
    "enable": true,
    "nameserver": [
      "https://1.1.1.1/dns-query#proxy"
    ],
    "nameserver-policy": {
      "+.localhost": "system",
      "+.local": "system",
      "+.lan": "system",
      "+.home.arpa": "system",
      "+.ir": "system",
      "+.bank.example": "system"
    },
    "proxy-server-nameserver": [
      "system"
    ],
    "direct-nameserver": [
      "system"
    ]
  },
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
        "max-early-data": 1,
        "early-data-header-name": "Sec-WebSocket-Protocol",
        "path": "/p",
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
        "short-id": "ab12",
        "support-x25519mlkem768": true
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
        "short-id": "ab12",
        "support-x25519mlkem768": true
      },
      "xhttp-opts": {
        "path": "/x"
      }
    }
  ],
  "proxy-groups": [
    {
      "name": "proxy",
      "type": "select",
      "proxies": [
        "auto",
        "auto DE",
        "auto NL",
        "🇩🇪 n1",
        "NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж",
        "VMess",
        "Trojan",
        "Plain",
        "gRPC",
        "REALITY",
        "XHTTP"
      ]
    },
    {
      "name": "auto",
      "type": "url-test",
      "proxies": [
        "🇩🇪 n1",
        "Trojan",
        "Plain"
      ],
      "url": "http://www.gstatic.com/generate_204",
      "interval": 40,
      "timeout": 5000,
      "max-failed-times": 2,
      "lazy": true,
      "tolerance": 50
    },
    {
      "name": "auto DE",
      "type": "url-test",
      "proxies": [
        "VMess"
      ],
      "url": "http://www.gstatic.com/generate_204",
      "interval": 40,
      "timeout": 5000,
      "max-failed-times": 2,
      "lazy": true,
      "tolerance": 50
    },
    {
      "name": "auto NL",
      "type": "url-test",
      "proxies": [
        "Plain"
      ],
      "url": "http://www.gstatic.com/generate_204",
      "interval": 40,
      "timeout": 5000,
      "max-failed-times": 2,
      "lazy": true,
      "tolerance": 50
    }
  ],
  "rules": [
    "DOMAIN-SUFFIX,localhost,DIRECT",
    "DOMAIN-SUFFIX,local,DIRECT",
    "DOMAIN-SUFFIX,lan,DIRECT",
    "DOMAIN-SUFFIX,home.arpa,DIRECT",
    "DOMAIN-SUFFIX,ir,DIRECT",
    "DOMAIN-SUFFIX,bank.example,DIRECT",
    "IP-CIDR,10.0.0.0/8,DIRECT,no-resolve",
    "IP-CIDR,127.0.0.0/8,DIRECT,no-resolve",
    "IP-CIDR,169.254.0.0/16,DIRECT,no-resolve",
    "IP-CIDR,172.16.0.0/12,DIRECT,no-resolve",
    "IP-CIDR,192.168.0.0/16,DIRECT,no-resolve",
    "IP-CIDR6,::1/128,DIRECT,no-resolve",
    "IP-CIDR6,fc00::/7,DIRECT,no-resolve",
    "IP-CIDR6,fe80::/10,DIRECT,no-resolve",
    "IP-CIDR,198.51.100.0/24,DIRECT",
    "IP-CIDR6,2001:db8:1::/48,DIRECT",
    "MATCH,proxy"
  ]
}