// Renders the text of a notebook that a learner opens. Raw HTML stays text, which is markdown-it's
// default, and images are off because they could come from another host.

import MarkdownIt from "markdown-it";

export const markdown = new MarkdownIt().disable("image");
