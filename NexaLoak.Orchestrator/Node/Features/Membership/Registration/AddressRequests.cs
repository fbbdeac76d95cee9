namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>Asks <c>nexaloak-address.service</c> to add addresses to this server's network interface.</summary>
internal sealed class AddressRequests(string dataDirectory, TimeProvider time)
{
    private const string Wanted = "wanted";

    // Packaging/take-address reads no more.
    private const int MaxAddresses = 16;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly RootRequests _requests = new(Path.Combine(dataDirectory, "address"));
    private (string Address, long At) _last = ("", 0);

    /// <summary>Call this for as long as the address is missing: it repeats the request, since the service may have failed.</summary>
    public void Ask(string address)
    {
        if (address == _last.Address && time.GetElapsedTime(_last.At) < RetryDelay)
        {
            return;
        }

        string file = _requests.PathOf(Wanted);
        string[] known = File.Exists(file) ? File.ReadAllLines(file) : [];
        _requests.Write(Wanted, string.Join('\n', known.Except([address]).Append(address).TakeLast(MaxAddresses)) + "\n");
        _requests.Submit();
        _last = (address, time.GetTimestamp());
    }
}
