namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Collects the modules' service registrations for one node, and applies them in <see cref="StartOrder"/>.</summary>
internal sealed class NodeBuilder(NodeConfiguration configuration, bool isVoter)
{
    private readonly List<(StartOrder Order, Action<IServiceCollection> Add)> _registrations = [];

    /// <summary>The node's configuration.</summary>
    public NodeConfiguration Configuration => configuration;

    /// <summary>Whether the node is a voter; otherwise it is an exit node.</summary>
    public bool IsVoter => isVoter;

    /// <summary>Registers services on voters and exit nodes.</summary>
    public void OnEveryNode(Action<IServiceCollection> add, StartOrder order = StartOrder.Last) => _registrations.Add((order, add));

    /// <summary>Registers services on voters only.</summary>
    public void OnVoters(Action<IServiceCollection> add, StartOrder order = StartOrder.Last)
    {
        if (isVoter)
        {
            OnEveryNode(add, order);
        }
    }

    /// <summary>Registers services on exit nodes only.</summary>
    public void OnExitNodes(Action<IServiceCollection> add, StartOrder order = StartOrder.Last)
    {
        if (!isVoter)
        {
            OnEveryNode(add, order);
        }
    }

    /// <summary>Adds the collected registrations. The host starts services in the order in which they are added.</summary>
    public void ApplyTo(IServiceCollection services)
    {
        foreach ((_, Action<IServiceCollection> add) in _registrations.OrderBy(registration => registration.Order))
        {
            add(services);
        }
    }
}
