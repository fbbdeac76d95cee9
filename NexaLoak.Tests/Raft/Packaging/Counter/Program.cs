using System.Text.Json.Serialization;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

// The application of RollingUpdateScenario. With V2 defined, it has a new command and a new field.
var builder = WebApplication.CreateBuilder(["--hostBuilder:reloadConfigOnChange=false", .. args]);
builder.Services.AddRaft(builder.Configuration.GetSection("Raft")).UseGrpcTransport().UseFasterStorage("raft").UseSessions<Counter>();
builder.Services.ConfigureHttpJsonOptions(options => options.SerializerOptions.TypeInfoResolverChain.Add(CounterJson.Default));
var app = builder.Build();
app.UseLeaderRedirect();
app.MapRaftProbes();
app.MapGet("/state", (Counter counter, IRaft raft) => counter.ReadAsync(raft));
app.MapPost("/add", (Counter counter, RaftClient client) => counter.Commands.ProposeAsync(client, new Increment()));
#if V2
app.MapPost("/note", (Counter counter, RaftClient client) => counter.Commands.ProposeAsync(client, new Annotate("new")));
app.MapPost("/activate", (IRaft raft) => raft.ActivateVersionAsync(2));
#endif
app.Run();

#if V2
record Tally(int Count, string? Note = null);

record Annotate(string Note) : Command
{
    public override Tally Apply(Tally state) => state with { Note = Note };
}
#else
record Tally(int Count);
#endif

[JsonDerivedType(typeof(Increment), "increment")]
#if V2
[JsonDerivedType(typeof(Annotate), "annotate")]
#endif
abstract record Command
{
    public abstract Tally Apply(Tally state);
}

record Increment : Command
{
    public override Tally Apply(Tally state) => state with { Count = state.Count + 1 };
}

sealed class Counter() : JsonStateMachine<Tally, Command, Tally>(new(0), CounterJson.Default.Options)
{
#if V2
    public override int Version => 2;

    protected override int VersionOf(Command command) => command is Annotate ? 2 : 1;
#endif

    protected override (Tally, Tally) Apply(Tally state, Command command) => (command.Apply(state), state);
}

[JsonSerializable(typeof(Tally))]
[JsonSerializable(typeof(Command))]
partial class CounterJson : JsonSerializerContext;
