{
"mode": "rule",
"profile": {
"store-fake-ip": true,
"store-selected": true
},
"ipv6": true,
"dns": {
"enable": true,
"ipv6": true,
"enhanced-mode": "fake-ip",
"fake-ip-filter": [
"+.localhost",
"+.local",
"+.lan",
"+.home.arpa"
],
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
"name": "🇩🇪 n1 (2)",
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
"name": "🇩🇪 n1 (3)",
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
"name": "Plain (2)",
"type": "vless",
"server": "203.0.113.1",
"port": 443,
"uuid": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
"udp": true,
"network": "tcp"
},
{
"name": "Trojan (2)",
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
"name": "NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж (2)",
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
"name": "REALITY (2)",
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
"name": "VMess (2)",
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
"name": "XHTTP (2)",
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
},
{
"name": "gRPC (2)",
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
}
],
"proxy-groups": [
{
"name": "proxy",
"type": "select",
"proxies": [
"auto",
"NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж",
"Plain",
"REALITY",
"Trojan",
"VMess",
"XHTTP",
"gRPC",
"🇩🇪 n1"
]
},
{
"name": "auto",
"type": "fallback",
"proxies": [
"🇩🇪 n1 (2)",
"🇩🇪 n1 (3)",
"Plain (2)",
"Trojan (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж",
"type": "fallback",
"proxies": [
"NL \"2\": {#x} 'y' \\ud83c\\udde9 <b> & Ж (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "Plain",
"type": "fallback",
"proxies": [
"Plain (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "REALITY",
"type": "fallback",
"proxies": [
"REALITY (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "Trojan",
"type": "fallback",
"proxies": [
"Trojan (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "VMess",
"type": "fallback",
"proxies": [
"VMess (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "XHTTP",
"type": "fallback",
"proxies": [
"XHTTP (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "gRPC",
"type": "fallback",
"proxies": [
"gRPC (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
},
{
"name": "🇩🇪 n1",
"type": "fallback",
"proxies": [
"🇩🇪 n1 (2)"
],
"url": "http://www.gstatic.com/generate_204",
"interval": 40,
"timeout": 5000,
"max-failed-times": 2,
"lazy": true,
"hidden": true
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
],
"sniffer": {
"enable": true,
"override-destination": true,
"skip-dst-address": [
"0.0.0.0/0"
],
"sniff": {
"TLS": {},
"HTTP": {}
}
},
"mixed-port": 7890
}