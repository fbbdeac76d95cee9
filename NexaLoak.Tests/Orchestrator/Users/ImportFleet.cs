using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A fleet in memory that imports files.</summary>
internal sealed class ImportFleet : IDisposable
{
    public FuzzFleet Inner { get; } = new();

    public FakeSecrets Secrets { get; } = new();

    public FleetUsers Users => Inner.Fleet.Users;

    private FleetRequests Requests => new(Inner.State, new FleetProposer(Inner.Raft, Inner.Time), Inner.Time);

    public FleetUser this[string name] => Users.Users[name];

    public UserImportResponse Import(string json, UserImportRequest? options = null) => Import(Encoding.UTF8.GetBytes(json), options);

    public UserImportResponse Import(byte[] content, UserImportRequest? options = null)
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "upload");
        File.WriteAllBytes(file, content);
        using var updates = new FleetUpdates(Inner.Raft, Inner.State, Requests, Inner.Time);
        using var voter = new FuzzVoter(Inner);
        return new UserImport(updates, Requests, Secrets, voter.Impact, Inner.Time)
            .RunAsync(file, options ?? new(), CancellationToken.None)
            .GetAwaiter()
            .GetResult();
    }

    public void Send(Command command) => Requests.SendAsync(command, CancellationToken.None).GetAwaiter().GetResult();

    public void Dispose() => Inner.Dispose();
}
