// Corrects a misspelled word in the search.

export { closest, distance } from "fastest-levenshtein";
