using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class LinkChannelTests
{
    // A handshake goes on after its call has timed out. If it used the caller's certificate, OpenSSL would then write to freed memory.
    [Test]
    public async Task A_handshake_does_not_use_the_certificate_that_the_caller_disposes()
    {
        using var authority = ClusterCertificateAuthority.Create("fleet");
        using NodeCertificate voter = authority.IssueNode(new NodeId(1));
        X509Certificate2 own = LinkAuthority.IssueOperator(authority, TimeSpan.FromMinutes(10));
        string thumbprint = own.Thumbprint;
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificate = voter.Certificate,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == thumbprint,
        };
        var address = new IPEndPoint(IPAddress.Loopback, Alone.FreePort());
        await using WebApplication server = CreateServer(address, options);
        await server.StartAsync();
        string name = new LinkAuthority([authority.Certificate]).Names[0];
        using GrpcChannel channel = LinkChannel.Open(address, name, own, shown => shown is not null);

        own.Dispose();

        // The server has no service, so this answer proves that it accepted the client's certificate.
        await Assert.ThatAsync(
            () => new FleetLink.FleetLinkClient(channel).HelloAsync(new HelloRequest()).ResponseAsync,
            Throws.TypeOf<RpcException>().With.Property("StatusCode").EqualTo(StatusCode.Unimplemented)
        );
    }

    private static WebApplication CreateServer(IPEndPoint address, SslServerAuthenticationOptions options)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(address, Configure));
        return builder.Build();

        void Configure(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(options) });
        }
    }
}
