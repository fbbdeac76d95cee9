using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>A week of weak signals, slow lines and evening peaks, in which no server has a fault.</summary>
[Long]
[Parallelizable(ParallelScope.All)]
internal sealed class OrdinaryWeekTests
{
    private static readonly int[] NetworkSizes = [90, 45, 30, 20, 20, 12, 12, 8, 8, 5, 5, 5, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, .. Ones(16)];

    private static IEnumerable<int> Seeds => Enumerable.Range(1, SeedCount.Of(5));

    [Test]
    public void Customers_keep_their_first_server([ValueSource(nameof(Seeds))] int seed, [Values(0, 120)] int furtherMs)
    {
        var fleet = new RatedFleet();
        var random = new Random(seed);
        List<Customer> customers = [];
        foreach ((int network, int size) in NetworkSizes.Index())
        {
            double[] distances = [20 * random.NextDouble(), 20 * random.NextDouble(), (20 * random.NextDouble()) + furtherMs];
            for (int client = 0; client < size; client++)
            {
                customers.Add(new Customer(fleet, random, customers.Count + 1, network, client, distances));
            }
        }

        void Use()
        {
            double peak = Math.Pow(Math.Sin(Math.PI * fleet.NowUnixMs / TimeSpan.MillisecondsPerDay), 4);
            customers.ForEach(customer => customer.Use(peak));
            foreach ((string server, int users) in customers.Where(one => one.IsOnline).CountBy(one => one.First))
            {
                fleet.SetLoad(server, (0.1 * random.NextDouble()) + (3.0 * users / customers.Count));
            }
        }

        // The one move away from a far server is wanted.
        fleet.Run(TimeSpan.FromDays(furtherMs > 0 ? 2 : 0), Use);
        customers.ForEach(customer => customer.Update());
        string[] before = [.. customers.Select(customer => customer.First)];
        HashSet<Customer> moved = [];
        fleet.Run(TimeSpan.FromDays(7), () =>
        {
            Use();
            moved.UnionWith(customers.Where((customer, index) => customer.First != before[index]));
        });

        int far = furtherMs > 0 ? customers.Count(customer => customer.First == "n3") : 0;
        TestContext.Out.WriteLine($"Seed {seed}, n3 {furtherMs} ms further: {moved.Count} of {customers.Count} moved, {far} stay far.");
        Assert.That(moved, Has.Count.AtMost(customers.Count / 100));
        Assert.That(far, Is.AtMost(customers.Count / 100));
    }

    private static IEnumerable<int> Ones(int count) => Enumerable.Repeat(1, count);

    private sealed class Customer(RatedFleet fleet, Random random, int number, int network, int client, double[] distances)
    {
        private static readonly double PeriodMinutes = QualityReporter.Period.TotalMinutes;

        // A tenth each have a long round trip or less than 4 Mbit/s, and one in twenty always loses 8 % of the packets.
        private readonly ClientLine _usual = RatedFleet.Client(client, network) with
        {
            RttMs = 30 + (40 * random.NextDouble()) + (random.Next(10) == 0 ? 100 : 0),
            Loss = random.Next(20) == 0 ? 0.08 : 0.01 * random.NextDouble(),
            Rate = random.Next(10) == 0 ? random.Next(100, 500) : random.Next(1_000, 10_000),
        };

        private double _weakness;

        public bool IsOnline { get; private set; }

        public string First
        {
            get => field ??= NextFirst();
            private set;
        }

        public void Update() => First = NextFirst();

        /// <summary>One period. Sessions last 20 minutes, and a weak signal 10 minutes in every 200.</summary>
        public void Use(double peak)
        {
            bool isWeak = _weakness > 0;
            _weakness =
                !Happens(isWeak ? 10 : 190) ? _weakness
                : isWeak ? 0
                : 0.2 + (0.8 * random.NextDouble());
            bool wasOnline = IsOnline;
            IsOnline ^= Happens(IsOnline ? 20 : 20 / (0.05 + (0.45 * peak)));
            if (IsOnline && !wasOnline)
            {
                // Every session updates the subscription, and a quarter start the app, which probes all servers.
                Update();
                foreach (string server in random.Next(4) == 0 ? fleet.State.Nodes.Keys : [])
                {
                    fleet.Add(server, LineTo(server, peak).Probe(random));
                }
            }

            if (IsOnline)
            {
                ClientLine line = LineTo(First, peak);
                fleet.Add(First, [.. line.Probe(random), .. line.Download((int)(10_000 * Math.Pow(100, random.NextDouble())), random)]);
            }
        }

        private string NextFirst() => fleet.OrderOf(number, $"21.{network}.0.0/16")[0];

        private bool Happens(double everyMinutes) => random.NextDouble() < PeriodMinutes / everyMinutes;

        private ClientLine LineTo(string server, double peak) =>
            _usual with
            {
                RttMs = _usual.RttMs + distances[server[1] - '1'] + (30 * peak) + (200 * _weakness * (0.75 + (0.5 * random.NextDouble()))),
                Loss = _usual.Loss + (0.02 * peak) + (0.2 * _weakness),
                Rate = _usual.Rate * (0.5 + random.NextDouble()) / (1 + (2 * peak)) / (1 + (20 * _weakness)),
            };
    }
}
