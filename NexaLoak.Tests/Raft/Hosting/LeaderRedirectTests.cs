using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

internal sealed class LeaderRedirectTests
{
    [TestCase("https://a.example", "https://a.example/api/lead?x=1")]
    [TestCase("https://a.example/api/", "https://a.example/api/lead?x=1")]
    [TestCase("a.example:5000", null)]
    public async Task A_follower_redirects_to_the_advertised_URL_or_says_why_it_cannot(string advertised, string? location)
    {
        await using var applications = new Applications(2);
        applications.AddWorker(services => services.Configure<RaftHostOptions>(options => options.Transport.Advertise = advertised));
        WebApplication follower = applications.AddWeb();
        follower
            .UsePathBase("/api")
            .UseExceptionHandler("/error")
            .UseLeaderRedirect()
            .Run(_ => follower.Services.GetRequiredService<IRaft>().TransferLeadershipAsync().AsTask());
        await applications.StartAsync();

        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using HttpResponseMessage response = await http.GetAsync(new Uri($"{follower.Urls.Single()}/api/lead?x=1"));

        Assert.That(response.Headers.Location?.OriginalString, Is.EqualTo(location));
        Assert.That(
            response.StatusCode,
            Is.EqualTo(location is null ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.TemporaryRedirect)
        );
        Assert.That(await response.Content.ReadAsStringAsync(), location is null ? Does.Contain("Raft:Transport:Advertise") : Is.Empty);
    }
}
