import{a as o}from"./part-7EZRWKPN.js";import"./part-STHW7CKN.js";import"./part-DMM7CX3R.js";import"./part-UXUPWY7F.js";import"./part-KJDKCDD4.js";import"./part-KRTNZCMD.js";export{o as Forward};
