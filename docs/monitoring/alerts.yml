# What the fleet can't put right by itself, or not soon. Several voters tell the same, so each rule takes what any of them says.
groups:
  - name: nexaloak
    rules:
      - alert: NexaLoakNeedsYou
        expr: max(nexaloak_verdict{level="needs-you"}) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The fleet needs you
          description: "'nexaloak status' and the dashboard say what to do."
      - alert: NexaLoakNoLeader
        expr: max(nexaloak_leader_known) == 0 or absent(nexaloak_leader_known)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No voter follows a leader, or none answers
          description: The domain stays as it is, and servers that run go on serving. Bring back a majority of the servers that vote.
      - alert: NexaLoakServerFailing
        expr: max by (server) (nexaloak_server_failing) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.server }} does not serve"
          description: It is out of the domain, or will be soon. Repair it, or have it replaced with 'nexaloak servers replace {{ $labels.server }}'.
      - alert: NexaLoakServersBanned
        expr: max(nexaloak_servers{state="banned"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} servers are banned"
          description: "'nexaloak bans list' says from where they can't be reached."
      - alert: NexaLoakDomainHeldBack
        expr: max(nexaloak_domain_frozen) == 1 or max(nexaloak_domain_failing) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The domain is not changed
          description: "'nexaloak status' says what holds the changes back."
      - alert: NexaLoakCertificateEnds
        expr: min(nexaloak_certificate_expiry_timestamp_seconds - time() < 604800 unless nexaloak_certificate_expiry_timestamp_seconds - time() >= nexaloak_certificate_lifetime_seconds / 6)
        labels: { severity: critical }
        annotations:
          summary: The domain's certificate expires soon
          description: The fleet should have renewed it. 'nexaloak dns certificate' shows why it has not.
      - alert: NexaLoakServerBusy
        expr: max by (server) (nexaloak_server_processor_ratio) > 0.95 or max by (server) (nexaloak_server_memory_ratio) > 0.95
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.server }} has no room left"
          description: Add a server with 'nexaloak servers scale', or give this one more processors and memory.
      - alert: NexaLoakDiskFull
        expr: min by (instance) (nexaloak_disk_free_bytes) < 256 * 1024 * 1024
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full
          description: Make room, since a node stops when it can't write.
