// Defines <flotilla-cluster>, which embeds a running cluster in any web page:
//
//   <script type="module" src="https://example.org/flotilla/flotilla-cluster.js"></script>
//   <flotilla-cluster scenario="steps: [kill etcd-leader]"></flotilla-cluster>
//
// Each element loads the playground in an iframe, which isolates its styles and scripts from the
// host page and from other clusters.

const STYLE =
  ":host { display: block; height: 520px; } iframe { width: 100%; height: 100%; border: 1px solid #8886; border-radius: 10px; }";

class FlotillaCluster extends HTMLElement {
  static readonly observedAttributes = ["scenario"];
  private frame: HTMLIFrameElement | undefined;

  connectedCallback(): void {
    if (!this.frame) {
      const root = this.attachShadow({ mode: "open" });
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLE);
      root.adoptedStyleSheets = [sheet];
      this.frame = document.createElement("iframe");
      this.frame.title = this.title || "A Kubernetes cluster running in this page";
      // A cluster below the fold starts when the reader scrolls near it.
      this.frame.loading = "lazy";
      this.frame.allow = "clipboard-write";
      root.append(this.frame);
    }
    this.open();
  }

  attributeChangedCallback(): void {
    this.open();
  }

  /** Starts a new cluster, with the scenario of the attribute. */
  private open(): void {
    const scenario = this.getAttribute("scenario");
    const page = new URL("./?embed", import.meta.url);
    if (scenario) page.hash = `scenario=${encodeURIComponent(scenario)}`;
    // Changing only the fragment would not reload the iframe.
    page.searchParams.set("embed", String(++opened));
    if (this.frame) this.frame.src = page.href;
  }
}

let opened = 0;
customElements.define("flotilla-cluster", FlotillaCluster);
