import{a as o}from"./part-IETN6UKK.js";import"./part-KNYTQJ7Q.js";export{o as toggleMark};
