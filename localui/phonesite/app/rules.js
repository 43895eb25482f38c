// The worker in which the station's rules run (cmd/phonerules), so that no page waits for
// them. It takes {id, verb, what} and answers {id, answer} or {id, fault}.
importScripts('/rules_exec.js');

const ready = (async () => {
  const go = new Go();
  const [program, forms] = await Promise.all([
    WebAssembly.instantiateStreaming(fetch('/rules.wasm', {integrity: RULES_SUM}), go.importObject),
    fetch('/forms.json').then((res) => res.arrayBuffer()),
  ]);
  go.run(program.instance);
  return new Uint8Array(forms);
})();
ready.catch(() => {}); // who asks is told

self.onmessage = async ({data: {id, verb, what}}) => {
  try {
    const forms = await ready;
    const answer = verb === 'load' ? self.tramxaRules(verb, what, forms) : self.tramxaRules(verb, what);
    if (typeof answer !== 'string') throw answer;
    self.postMessage({id, answer});
  } catch (e) { self.postMessage({id, fault: String(e)}); }
};
