using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Sits between a node's <see cref="FleetProposer"/>, through which every command goes, and Raft.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
internal class ProposalSpy : DispatchProxy
{
    private IRaft _raft = null!;
    private Action<Command> _observe = null!;

    /// <summary>Shows each command to the observer, in the proposer's execution context. If it throws, Raft gets nothing.</summary>
    public static void Attach(IServiceProvider node, Action<Command> observe)
    {
        var spy = (ProposalSpy)Create<IRaft, ProposalSpy>();
        (spy._raft, spy._observe) = (node.GetRequiredService<IRaft>(), observe);
        typeof(FleetProposer)
            .GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Single(field => field.FieldType == typeof(IRaft))
            .SetValue(node.GetRequiredService<FleetProposer>(), spy);
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (args is [ReadOnlyMemory<byte> command, ..])
        {
            _observe(Command.Parser.ParseFrom(command.Span));
        }

        return targetMethod!.Invoke(_raft, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
