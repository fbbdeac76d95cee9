using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Api.Pipeline;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Requests that fail because of the node's disk.</summary>
[Parallelizable]
public sealed class FileErrorTests
{
    [Test]
    public async Task A_full_disk_is_named_without_the_path()
    {
        using IHost host = Host.CreateEmptyApplicationBuilder(settings: null).Build();
        using var body = new MemoryStream();
        var http = new DefaultHttpContext
        {
            RequestServices = host.Services,
            Request = { Path = ApiV2.Prefix },
            Response = { Body = body },
        };

        ApiProblem? problem = await ApiV2.TryAsync(http, _ => File.WriteAllTextAsync("/dev/full", "users"));
        await problem!.ExecuteAsync(http);

        string detail = Encoding.UTF8.GetString(body.ToArray());
        Assert.That(detail, Does.Contain("No space left on device").And.Not.Contain("bug").And.Not.Contain("/dev"));
    }
}
