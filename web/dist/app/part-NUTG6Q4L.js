import{e as o,f as r,g as m}from"./part-RAV7O2HL.js";import"./part-7B2VB42W.js";export{r as setNotifications,o as showNotification,m as useNotifications};
