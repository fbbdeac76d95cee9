namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>The servers of a simulated HAProxy, and the commands that read and change them.</summary>
internal sealed class ProxyTable
{
    private readonly SortedDictionary<string, (string Address, string Port, bool IsReady)> _places = new(StringComparer.Ordinal);

    /// <summary>The addresses and ports that get users.</summary>
    public IEnumerable<string> Ready => _places.Values.Where(place => place.IsReady).Select(place => $"{place.Address}:{place.Port}");

    public string Answer(string command)
    {
        switch (command.Split(' '))
        {
            case ["set", "server", var place, "addr", var address, "port", var port]:
                _places[place] = (address, port, _places.GetValueOrDefault(place).IsReady);
                return "";
            case ["set", "server", var place, "state", var state]:
                _places[place] = _places[place] with { IsReady = state == "ready" };
                return "";
            case ["show", "servers", "state"]:
                IEnumerable<string> rows = _places.Select(place =>
                    $"{place.Key.Replace("/place", " ", StringComparison.Ordinal)} {place.Value.Address} {place.Value.Port} "
                    + (place.Value.IsReady ? "0" : "1")
                );
                return string.Join('\n', ["1", "# be_name srv_id srv_addr srv_port srv_admin_state", .. rows]);
            case [""] or ["show", "info"] or ["show", "map", _]:
                return "";
            default:
                return "No such command.";
        }
    }
}
