using System.Text;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>Two servers with real Xray behind nginx, which terminates TLS and rewrites the path.</summary>
[Platform("Linux")]
[Nightly]
[RealFleet]
internal sealed class ReverseProxyFleetTests
{
    private readonly int _publicPort = Alone.FreePort();
    private readonly int _enginePort = Alone.FreePort();

    [Test]
    public async Task A_server_whose_proxy_is_stopped_leaves_DNS_and_the_status_names_the_port()
    {
        string nginx = Prerequisites.Program("/usr/sbin/nginx");
        await using XrayFleet fleet = await XrayFleet.StartAsync();
        string config = PathFleet.Config(
            $"'tag': 'ws', 'port': {_enginePort}, 'streamSettings': {{ 'network': 'ws' }}, "
                + $"'nexaloak': {{ 'paths': [{{ 'port': {_publicPort}, 'security': 'tls', 'path': '/outer' }}] }}"
        );
        await fleet.ConfigureAsync("tls", JsonNode.Parse(config)!["inbounds"]![0]!.DeepClone());
        await StatusNamesPortAsync("n1");
        using ProgramRun first = Start(nginx, fleet, 1);
        using (Start(nginx, fleet, 2))
        {
            await fleet.Servers.AddAsync(2);
            await BothServeAsync();
            await fleet.BrowseAsync(fleet.Import((await fleet.LinksAsync())[^1]));
        }

        await Eventually.Holds(() => fleet.Servers.Addresses.SequenceEqual([$"{fleet.Servers.AddressOf(1)}"]), "n2 leaves DNS");
        await StatusNamesPortAsync("n2");
        await Eventually.ReadsAsync(
            async () => Encoding.UTF8.GetString(Convert.FromBase64String(await fleet.SubscribeAsync("links"))),
            links => !links.Contains($"@{fleet.Servers.AddressOf(2)}:", StringComparison.Ordinal),
            "n2 leaves the subscription"
        );

        using ProgramRun second = Start(nginx, fleet, 2);
        await BothServeAsync();

        Task BothServeAsync() =>
            Eventually.ReadsAsync(
                () => fleet.RunAsync("vpn paths"),
                text =>
                    text.EndsWith($"port {_publicPort}; works on n1, n2", StringComparison.Ordinal) && fleet.Servers.Addresses.Count() == 2,
                "both servers serve the path"
            );

        async Task StatusNamesPortAsync(string server) =>
            await TestContext.Out.WriteLineAsync(
                await Eventually.ReadsAsync(
                    async () => (await ProgramRun.RunAsync("status", "--config", fleet.Servers.FolderOf(1))).Text,
                    text =>
                        !text.Contains("All well", StringComparison.Ordinal)
                        && text.Split('\n')
                            .Any(line =>
                                line.Contains(server, StringComparison.Ordinal)
                                && line.Contains($"port {_publicPort} accepts no", StringComparison.Ordinal)
                            ),
                    "the status names the port"
                )
            );
    }

    private ProgramRun Start(string nginx, XrayFleet fleet, int server)
    {
        string file = Path.Combine(fleet.Servers.Root, $"nginx-{server}.conf");
        File.WriteAllText(
            file,
            $$"""
            daemon off; master_process off; pid {{file}}.pid; events {}
            http {
              access_log off; client_body_temp_path tmp; proxy_temp_path tmp;
              fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
              server {
                listen {{fleet.Servers.AddressOf(server)}}:{{_publicPort}} ssl;
                ssl_certificate {{fleet.Certificate}}; ssl_certificate_key {{fleet.Certificate}};
                location /outer {
                  proxy_pass http://{{fleet.Servers.AddressOf(server)}}:{{_enginePort}}/; proxy_http_version 1.1;
                  proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;
                }
              }
            }
            """
        );
        return ProgramRun.StartCommand(nginx, "-e", "stderr", "-p", fleet.Servers.Root, "-c", file);
    }
}
