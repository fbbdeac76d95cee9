using System.Globalization;
using NUnit.Framework;
using Raft.Jepsen.Running.Requests;
using Raft.Jepsen.Simulation;

namespace NexaLoak.Tests.Jepsen;

internal sealed class RequestTemplateTests
{
    [Test]
    public void A_request_has_one_new_number_and_keeps_the_braces_of_its_json()
    {
        long issued = 6;
        RequestTemplate template = RequestTemplate.Parse("""PUT  /orders/{new} {"id": {new}, "item": {"n": "a{2..2}", "tags": {}}}""");
        Assert.That(
            $"{template.Draw(new RandomStream(1), ref issued)}",
            Is.EqualTo("""PUT /orders/7 {"id": 7, "item": {"n": "a2", "tags": {}}}""")
        );
    }

    [TestCase("{-1..2}", 0, -1, 2)]
    [TestCase("{recent}", 100, 51, 100)]
    [TestCase("{recent}", 3, 1, 3)]
    [TestCase("{new}", 0, 1, 1000)]
    public void A_placeholder_draws_every_number_of_its_range(string placeholder, long issued, int low, int high)
    {
        (RequestTemplate template, RandomStream random) = (RequestTemplate.Parse($"POST /{placeholder}"), new RandomStream(1));
        IEnumerable<int> drawn = Enumerable
            .Range(0, 1000)
            .Select(_ => int.Parse(template.Draw(random, ref issued).Path[1..], CultureInfo.InvariantCulture));
        Assert.That(drawn.Distinct().Order(), Is.EqualTo(Enumerable.Range(low, high - low + 1)));
    }
}
