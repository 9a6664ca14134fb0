import{e as o,f as r,g as m}from"./part-FKMDRJCA.js";import"./part-7QA6ECQ6.js";export{r as setNotifications,o as showNotification,m as useNotifications};
