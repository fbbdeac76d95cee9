using NexaLoak.Orchestrator.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>The map of the large tables, against a plain dictionary.</summary>
[Parallelizable]
public sealed class PagedMapTests
{
    [Test]
    public void Random_batches_match_a_dictionary_and_leave_earlier_versions_alone([Range(1, 3)] int seed)
    {
        var random = new Random(seed);
        var map = new PagedMap<int, int>(digestOf: (key, value) => (ulong)(key * value));
        SortedDictionary<int, int> model = [];
        List<(PagedMap<int, int>, SortedDictionary<int, int>)> versions = [];
        for (int batch = 0; batch < 120; batch++)
        {
            versions.Add((map, new(model)));
            PagedMap<int, int>.Editor editor = map.Edit();
            int first = random.Next(-200, 1_000);
            foreach (int key in Enumerable.Range(first, random.Next(700)).Where(_ => random.Next(20) > 0).OrderBy(_ => random.Next(seed)))
            {
                if (batch / 5 % 2 == 0)
                {
                    editor.Set(key, model[key] = random.Next(1, 3));
                }
                else
                {
                    model.Remove(key);
                    editor.Remove(key);
                }
            }

            map = editor.Commit();
            (PagedMap<int, int> old, SortedDictionary<int, int> oldModel) = versions[^random.Next(1, Math.Min(batch, 4) + 2)];
            IEnumerable<(int, int, int)> changes = model
                .Keys.Union(oldModel.Keys)
                .Order()
                .Select(key => (key, Before: oldModel.GetValueOrDefault(key), After: model.GetValueOrDefault(key)))
                .Where(change => change.Before != change.After);
            Assert.That(map.SequenceEqual(model) && old.SequenceEqual(oldModel), $"entries after batch {batch}");
            Assert.That(map.ChangesSince(old).SequenceEqual(changes), $"changes after batch {batch}");
            Assert.That(map.From(first).SequenceEqual(model.Where(entry => entry.Key >= first)), $"range after batch {batch}");
            Assert.That((map.Count, map.Digest), Is.EqualTo((model.Count, (ulong)model.Sum(entry => entry.Key * entry.Value))));
            Assert.That(map.XorDigest, Is.EqualTo(model.Aggregate(0UL, (xor, entry) => xor ^ (ulong)(entry.Key * entry.Value))));
        }
    }

    [Test]
    public void Digests_are_computed_when_they_are_read_and_only_for_new_pages()
    {
        int computed = 0;
        PagedMap<int, int> map = new PagedMap<int, int>(
            digestOf: (_, value) =>
            {
                computed++;
                return (ulong)value;
            }
        ).AddRange(Enumerable.Range(0, 10_000).Select(i => KeyValuePair.Create(i, 1)));

        Assert.That(computed, Is.Zero);
        Assert.That((map.Digest, map.SetItem(7, 2).Digest), Is.EqualTo((10_000UL, 10_001UL)));
        Assert.That(computed, Is.InRange(10_001, 10_200));
    }

    [Test]
    public void A_change_is_made_and_found_without_comparing_most_keys()
    {
        int comparisons = 0;
        var order = Comparer<int>.Create(
            (one, other) =>
            {
                comparisons++;
                return one.CompareTo(other);
            }
        );
        PagedMap<int, int> map = new PagedMap<int, int>(order).AddRange(
            Enumerable.Range(0, 100_000).Select(i => KeyValuePair.Create(2 * i, 1))
        );
        comparisons = 0;
        Assert.That(map.SetItems(map.Keys.Select(key => KeyValuePair.Create(key, 2))).Count, Is.EqualTo(map.Count));
        Assert.That(comparisons, Is.LessThan(10 * map.Count), "keys in order are sought only in their page");
        comparisons = 0;

        Assert.That(map.Add(777, 2).RemoveRange([90_000]).ChangesSince(map).ToList(), Is.EqualTo([(777, 0, 2), (90_000, 1, 0)]));
        Assert.That(comparisons, Is.LessThan(500));
    }
}
