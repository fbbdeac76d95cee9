using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Notices when links answer, and yet nothing arrives that comes over them: a firewall that knows nothing of the mesh lets in answers only, as those to pings. Thread-safe.</summary>
internal sealed class ArrivalWatch(TimeProvider time)
{
    public const string Blocked =
        "Its links are up, but its firewall drops their traffic. Allow all incoming traffic on the interfaces nexalink* and nexamesh*.";

    private long _last = time.GetTimestamp();

    /// <summary>Something has arrived.</summary>
    public void Take() => Volatile.Write(ref _last, time.GetTimestamp());

    /// <summary>What keeps everything out; empty as long as something arrives, or nobody is there to send it.</summary>
    /// <param name="answers">Whether another server answers over its link.</param>
    /// <param name="settings">How long one may be silent.</param>
    public string Judge(bool answers, MeshSettings settings)
    {
        if (!answers)
        {
            Take();
        }

        return time.GetElapsedTime(Volatile.Read(ref _last)).TotalMilliseconds < settings.PeerAliveTimeoutMs ? "" : Blocked;
    }
}
