import{a as o,b as r,c as m}from"./part-FX6WPM7F.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as HOLDS,r as holdsIn,m as search};
