using System.Globalization;
using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

namespace NexaLoak.Orchestrator.Demo.Chaos;

/// <summary>Draws the faults of a run and their effect on servers, DNS and clients as SVG.</summary>
internal sealed class TimelineChart
{
    private const int Left = 150;
    private const int Width = 1_200;
    private const int RowHeight = 16;
    private const int MaxTicks = 24;
    private const double LetterWidth = 6;
    private const string Good = "#8fd19e";
    private const string Bad = "#d1242f";
    private const string Fault = "#f6c177";
    private const string Published = "#9ec5fe";

    private static readonly int[] TickSeconds = [5, 10, 15, 30, 60, 120, 300, 600, 1_200];
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    private readonly StringBuilder _body = new();
    private readonly double _seconds;
    private int _y = 48;

    private TimelineChart(double seconds) => _seconds = seconds;

    /// <summary>The chart of the first <paramref name="seconds"/> of a run.</summary>
    public static string Draw(ChaosHistory history, string title, double seconds)
    {
        var chart = new TimelineChart(Math.Max(1, seconds));
        chart.DrawFaults("services, operator", history.Faults.Where(fault => fault.Server.Length == 0));
        foreach (string server in history.Probes.Select(probe => probe.Server).Distinct().Order(StringComparer.Ordinal))
        {
            chart.DrawServer(history, server);
        }

        chart._y += RowHeight / 2;
        foreach (ClientHistory client in history.Clients)
        {
            chart.DrawBars([new Period(0, seconds)], Good, "loads pages");
            chart.DrawBars(Availability.WaitsOf(client), Bad, "waits");
            chart.EndRow(client.Name);
        }

        chart.DrawBars(history.Stalls, "#57606a", "stalled");
        chart.EndRow("judge stalls");
        return chart.Finish(title);
    }

    private void DrawServer(ChaosHistory history, string server)
    {
        _y += RowHeight / 2;
        PageProbe[] probes = [.. history.Probes.Where(probe => probe.Server == server)];
        HashSet<string> endpoints = [.. probes.Select(probe => probe.Endpoint)];
        DrawFaults($"{server} faults", history.Faults.Where(fault => fault.Server == server));
        Period[] outages = [.. Timeline.Outages(probes).Where(outage => outage.Seconds >= 1)];
        DrawBars(Timeline.While(probes, _ => true), Good, "serves");
        DrawBars(outages, Bad, "loads no page");
        DrawBars(outages.Select(outage => UntilNextPage(outage, probes)), Bad, "no page has arrived yet");
        DrawBars(history.Deletions.Where(one => one.Server == server).Select(one => new Period(one.At, _seconds)), "#d0d7de", "deleted");
        EndRow($"{server} pages");
        DrawBars(Timeline.While(history.Dns, answer => answer.Endpoints.Any(endpoints.Contains)), Published, "in DNS");
        EndRow($"{server} in DNS");
    }

    // An outage ends at the start of its last failed probe. The server is known to serve only once a later page has arrived.
    private static Period UntilNextPage(Period outage, PageProbe[] probes) =>
        new(
            outage.To,
            probes.Where(probe => probe.IsLoaded && probe.At >= outage.To).Min(probe => (double?)probe.At + probe.Seconds) ?? outage.To
        );

    // Faults that overlap get separate rows.
    private void DrawFaults(string label, IEnumerable<FaultPeriod> faults)
    {
        for (List<FaultPeriod> left = [.. faults]; left.Count > 0; EndRow(label))
        {
            double free = double.NegativeInfinity;
            left.Sort(static (one, other) => one.Period.From.CompareTo(other.Period.From));
            foreach (FaultPeriod fault in left.ToArray().Where(fault => X(fault.Period.From) >= free))
            {
                DrawBars([fault.Period], Fault, $"{fault.Kind} {fault.Detail}".Trim());
                DrawText(X(fault.Period.From) + 2, _y + 11, fault.Kind);
                free = Math.Max(X(fault.Period.To), X(fault.Period.From) + (LetterWidth * fault.Kind.Length));
                left.Remove(fault);
            }
        }
    }

    private void DrawBars(IEnumerable<Period> periods, string color, string tip)
    {
        foreach (Period period in Timeline.Intersect(periods, [new Period(0, _seconds)]))
        {
            double width = Math.Max(1, X(period.To) - X(period.From));
            _body.Append(Culture, $"<rect x='{X(period.From):0.#}' y='{_y}' width='{width:0.#}' height='{RowHeight - 2}' fill='{color}'>");
            _body.Append(Culture, $"<title>{WebUtility.HtmlEncode(tip)}: {period}</title></rect>\n");
        }
    }

    private void DrawText(double x, int y, string text) =>
        _body.Append(Culture, $"<text x='{x:0.#}' y='{y}'>{WebUtility.HtmlEncode(text)}</text>\n");

    private void EndRow(string label)
    {
        DrawText(8, _y + 11, label);
        _y += RowHeight;
    }

    private string Finish(string title)
    {
        DrawText(8, 16, title);
        DrawText(
            8,
            32,
            "Orange: a fault or an operator action. Green: pages load. Red: no page. Blue: published in DNS. "
                + "Gray: deleted, or the judge stalled. Point at a bar for its details and times."
        );
        int step = TickSeconds.FirstOrDefault(seconds => _seconds / seconds <= MaxTicks, TickSeconds[^1]);
        for (int second = 0; second <= _seconds; second += step)
        {
            _body.Append(Culture, $"<path d='M{X(second):0.#} 44V{_y + 4}' stroke='#000' stroke-opacity='0.15'/>\n");
            DrawText(X(second) - 4, _y + 16, $"{second} s");
        }

        return $"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {Left + Width + 60} {_y + 28}' font-family='sans-serif' "
            + $"font-size='11'>\n<rect width='100%' height='100%' fill='#fff'/>\n{_body}</svg>\n";
    }

    private double X(double second) => Left + (Width * second / _seconds);
}
