// Defines <flotilla-cluster>, which puts a living cluster into any web page:
//
//   <script type="module" src="https://example.org/flotilla/flotilla-cluster.js"></script>
//   <flotilla-cluster scenario="steps: [kill etcd-leader]"></flotilla-cluster>
//
// Each element has a frame with the site's own page, so that the styles and scripts of both pages, and several clusters, don't disturb
// each other.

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
      // A cluster far below starts when the reader comes near it.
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
    const page = new URL("./?part", import.meta.url);
    if (scenario) page.hash = `scenario=${encodeURIComponent(scenario)}`;
    // A change of what comes after "#" alone wouldn't load the page again.
    page.searchParams.set("part", String(++opened));
    if (this.frame) this.frame.src = page.href;
  }
}

let opened = 0;
customElements.define("flotilla-cluster", FlotillaCluster);
